package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.InvalidDocumentException;
import java.util.function.Function;

/**
 * Converts objects of an application type to and from the type in which they are stored.
 *
 * @param <V> the application type
 * @param <S> the stored type
 */
public record Converter<V, S>(
    Class<V> type,
    Class<S> stored,
    Function<? super V, ? extends S> writer,
    Function<? super S, ? extends V> reader) {

  public Object write(Object object) {
    return convert(writer, type.cast(object), "");
  }

  Object read(Object object, String path) {
    return convert(reader, stored.cast(object), "at '" + path + "': ");
  }

  private <A> Object convert(Function<? super A, ?> function, A argument, String messagePrefix) {
    Object result;
    try {
      result = function.apply(argument);
    } catch (RuntimeException e) {
      throw new InvalidDocumentException(
          messagePrefix
              + "the converter of "
              + type.getName()
              + " rejected "
              + argument
              + ": "
              + e);
    }
    if (result == null) {
      throw new InvalidDocumentException(
          messagePrefix + "the converter of " + type.getName() + " returned null for " + argument);
    }
    return result;
  }
}
