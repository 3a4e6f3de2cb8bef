package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a filter, an update, a stage or one of their parts from Java operands. A builder such as
 * {@code Filter.eq} runs before the collection is known, so the builder keeps a template, and a
 * typed collection builds the result again with its mapping.
 *
 * <p>A template builds its plain result at once, so that a mistake throws at the line that made the
 * mistake. If an operand may be valid only with a mapping, {@link #get} throws instead.
 *
 * <p>Immutable and thread-safe.
 *
 * @param <T> the type of the result
 */
public final class Template<T> {
  /** The result without a mapping. Null if an operand may need a mapping. */
  private final @Nullable T plain;

  /** Null if the result is the same with every mapping. */
  private final @Nullable Function<OperandConverter, T> builder;

  private Template(@Nullable T plain, @Nullable Function<OperandConverter, T> builder) {
    this.plain = plain;
    this.builder = builder;
  }

  /** Returns a template whose result does not depend on a mapping. */
  public static <T> Template<T> constant(T result) {
    return new Template<>(result, null);
  }

  /**
   * Returns the template of one operand's stored value.
   *
   * @throws dev.pleach.docdb.InvalidDocumentException if no mapping can store the operand
   */
  public static Template<Value> operand(String path, Object object) {
    if (object instanceof Value || object instanceof Document) {
      return constant(OperandConverter.PLAIN.convert(path, object));
    }
    JavaOperand operand = new JavaOperand(path, object);
    return new Template<>(operand.valueIfNoMappingIsNeeded().orElse(null), operand::convert);
  }

  /**
   * Returns a template whose result is built from the results of other templates.
   *
   * @param builder passes its converter to {@link #get} of the inputs
   */
  public static <T> Template<T> of(
      List<? extends Template<?>> inputs, Function<OperandConverter, T> builder) {
    boolean isConstant = true;
    for (Template<?> input : inputs) {
      if (input.plain == null) {
        return new Template<>(null, builder);
      }
      isConstant &= input.isConstant();
    }
    return new Template<>(builder.apply(OperandConverter.PLAIN), isConstant ? null : builder);
  }

  /** Returns a template whose result converts objects that are not known yet. */
  public static <T> Template<T> of(Function<OperandConverter, T> builder) {
    return new Template<>(builder.apply(OperandConverter.PLAIN), builder);
  }

  /** Returns the template of the list of the results. */
  public static <T> Template<List<T>> all(List<Template<T>> parts) {
    return of(parts, converter -> parts.stream().map(part -> part.get(converter)).toList());
  }

  /** Returns a template that applies a function to the result of this template. */
  public <R> Template<R> map(Function<T, R> function) {
    return of(List.of(this), converter -> function.apply(get(converter)));
  }

  /** Returns a template that applies a function to the results of this and another template. */
  public <U, R> Template<R> combine(Template<U> other, BiFunction<T, U, R> function) {
    return of(
        List.of(this, other), converter -> function.apply(get(converter), other.get(converter)));
  }

  /** Returns a template that changes each converter before this template uses the converter. */
  public Template<T> adapt(UnaryOperator<OperandConverter> adapter) {
    return of(List.of(this), converter -> get(adapter.apply(converter)));
  }

  /** Returns true if the result is the same with every mapping. */
  public boolean isConstant() {
    return builder == null;
  }

  /** Returns the result without a mapping, or empty if an operand may need a mapping. */
  public Optional<T> plain() {
    return Optional.ofNullable(plain);
  }

  /**
   * Returns the result with operands from the given converter.
   *
   * @throws dev.pleach.docdb.InvalidDocumentException if an operand has no stored form
   * @throws dev.pleach.docdb.InvalidQueryException if an operand is invalid for its operator
   */
  @SuppressWarnings("ReferenceEquality") // PLAIN is a singleton.
  public T get(OperandConverter converter) {
    return builder == null || (plain != null && converter == OperandConverter.PLAIN)
        ? Objects.requireNonNull(plain)
        : builder.apply(converter);
  }
}
