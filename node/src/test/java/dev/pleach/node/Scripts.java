package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.awaitility.Awaitility;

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
    Awaitility.await(expression + " is '" + expected + "'")
        .atMost(Duration.ofMinutes(2))
        .until(() -> run("return " + expression), expected::equals);
  }
}
