package dev.pleach.browser.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.browser.engine.PageEngine;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Scheduler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link RandomCalls} is deterministic, and that most of its calls succeed. */
@Tag("long")
@Tag("extended")
class RandomCallsTest {
  private static String generate(int seed) {
    PleachOptions options =
        PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build();
    Scheduler executor = Scheduler.onOwnThread("page", failure -> {});
    try (PageEngine engine = new PageEngine(options, executor, (name, event) -> {})) {
      return RandomCalls.generate(engine, seed, 300);
    }
  }

  @Test
  void generate_sameSeed_returnsSameResultsAndMostCallsSucceed() {
    String first = generate(1);
    assertThat(generate(1)).isEqualTo(first);
    assertThat(first.lines().filter(line -> line.matches("(?s).* -> [\\[{\\d].*")).count())
        .isGreaterThan(150);
  }
}
