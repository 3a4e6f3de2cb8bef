package dev.pleach.testkit.arbitraries;

/**
 * Produces an op from the state that a writer currently sees. Property tests generate and shrink
 * changes instead of concrete ops.
 *
 * @param <S> the state that the writer sees
 * @param <O> the op that the writer writes
 */
@FunctionalInterface
public interface Change<S, O> {
  /**
   * Returns the op. The result must depend only on the state, and the state must not be modified.
   */
  O on(S state);

  /** Returns a change that produces the given op for every state. */
  static <S, O> Change<S, O> of(O op) {
    return new Change<>() {
      @Override
      public O on(S state) {
        return op;
      }

      @Override
      public String toString() {
        return String.valueOf(op);
      }
    };
  }
}
