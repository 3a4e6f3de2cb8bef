package dev.pleach.dag.codec;

import java.util.Optional;
import java.util.function.Function;

/**
 * The result of decoding untrusted bytes: either the decoded value or the reason for the rejection.
 * Decoders return this type instead of throwing an exception.
 *
 * @param <T> the type of the decoded value
 */
public sealed interface Decoded<T> {

  /** A successful result: the bytes are exactly the canonical form of this value. */
  record Ok<T>(T get) implements Decoded<T> {}

  /** A rejection, with a reason that is suitable for a log line. */
  record Bad<T>(String reason) implements Decoded<T> {}

  /** Returns the value, or empty if the bytes were rejected. */
  default Optional<T> value() {
    return this instanceof Ok<T> ok ? Optional.of(ok.get()) : Optional.empty();
  }

  /** Returns the reason for the rejection, or empty if the bytes were accepted. */
  default Optional<String> refusal() {
    return this instanceof Bad<T> bad ? Optional.of(bad.reason()) : Optional.empty();
  }

  /** Applies the function to the value. A rejection is returned unchanged. */
  default <R> Decoded<R> map(Function<? super T, ? extends R> function) {
    if (this instanceof Bad<T> bad) {
      return new Bad<>(bad.reason());
    }
    return new Ok<>(function.apply(((Ok<T>) this).get()));
  }

  /**
   * Returns the value. Use this method for bytes that this software produced.
   *
   * @throws IllegalStateException if the bytes were rejected, which indicates a broken internal
   *     invariant
   */
  default T orThrow() {
    return value()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "locally written bytes cannot be decoded: " + refusal().orElse("")));
  }
}
