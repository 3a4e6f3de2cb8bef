package dev.pleach.build.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.awaitility.Awaitility;

/** Runs JavaScript in a page of any browser. */
public interface ScriptRunner {
  /** Evaluates an expression that yields a promise, and returns the resolved string. */
  String evaluate(String promise) throws Exception;

  /** Runs statements, which may use {@code await}, and returns their return value as a string. */
  default String run(String statements) throws Exception {
    String result =
        evaluate(
            "(async () => {%s\n})().then(it => '=' + it, e => `${e.kind ?? e.name}: ${e.message}`)"
                .formatted(statements));
    assertThat(result).as(statements).startsWith("=");
    return result.substring(1);
  }

  /** Waits until an expression, which may use {@code await}, evaluates to the expected string. */
  default void await(String expression, String expected) throws Exception {
    Awaitility.await(expression + " is '" + expected + "'")
        .atMost(Duration.ofMinutes(2))
        .until(() -> run("return " + expression), expected::equals);
  }
}
