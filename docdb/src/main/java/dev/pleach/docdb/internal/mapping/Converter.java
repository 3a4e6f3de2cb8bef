package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.InvalidDocumentException;
import java.util.function.Function;

/**
 * How objects of a program's type are stored as those of another.
 *
 * @param <V> the program's type
 * @param <S> what is stored
 */
public record Converter<V, S>(
    Class<V> type,
    Class<S> stored,
    Function<? super V, ? extends S> writer,
    Function<? super S, ? extends V> reader) {

  public Object write(Object object) {
    return result(writer, type.cast(object), "");
  }

  Object read(Object object, String path) {
    return result(reader, stored.cast(object), "at '" + path + "': ");
  }

  private <A> Object result(Function<? super A, ?> function, A argument, String place) {
    Object result;
    try {
      result = function.apply(argument);
    } catch (RuntimeException e) {
      throw new InvalidDocumentException(
          place + "the converter of " + type.getName() + " refuses " + argument + ": " + e);
    }
    if (result == null) {
      throw new InvalidDocumentException(
          place + "the converter of " + type.getName() + " makes null of " + argument);
    }
    return result;
  }
}
