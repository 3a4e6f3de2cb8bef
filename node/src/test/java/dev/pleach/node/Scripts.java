package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.internal.process.Pause;
import java.util.concurrent.TimeUnit;

/** A page in any browser, as far as it runs scripts. */
interface Scripts {
  /** Returns the text that an expression promises. */
  String evaluate(String promise) throws Exception;

  /** Runs statements, which may await; returns what they return, as text. */
  default String run(String statements) throws Exception {
    String result =
        evaluate(
            "(async () => {%s\n})().then(it => '=' + it, e => `${e.kind ?? e.name}: ${e.message}`)"
                .formatted(statements));
    assertThat(result).as(statements).startsWith("=");
    return result.substring(1);
  }

  /** Waits until an expression, which may await, gives this text. */
  default void await(String expression, String expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    String last = run("return " + expression);
    while (!last.equals(expected)) {
      assertThat(System.nanoTime())
          .as("%s is '%s', not '%s'", expression, last, expected)
          .isLessThan(deadline);
      Pause.millis(20);
      last = run("return " + expression);
    }
  }
}
