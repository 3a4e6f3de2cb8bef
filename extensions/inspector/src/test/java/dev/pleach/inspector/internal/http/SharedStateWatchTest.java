package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the listeners of a {@link SharedStateWatch} need one source. */
class SharedStateWatchTest {
  private final SharedStateWatch<String> shared = new SharedStateWatch<>();
  private final List<Consumer<String>> sources = new ArrayList<>();
  private final List<String> first = new ArrayList<>();
  private final List<String> second = new ArrayList<>();

  private Watch startSource(Consumer<String> listener) {
    sources.add(listener);
    return () -> sources.remove(listener);
  }

  @Test
  void watch_secondListener_getsNoOutdatedStateAndSharesOneSource() {
    Watch firstWatch = shared.watch("a", this::startSource, first::add);
    Watch secondWatch = shared.watch("a", this::startSource, second::add);
    sources.get(0).accept("outdated");
    sources.get(0).accept("current");
    sources.get(1).accept("current");
    assertThat(sources).hasSize(1);
    secondWatch.close();
    sources.get(0).accept("later");
    firstWatch.close();

    assertThat(first).containsExactly("outdated", "current", "later");
    assertThat(second).containsExactly("current");
    assertThat(sources).isEmpty();
  }

  @Test
  void close_beforeTheFirstState_closesTheSource() {
    shared.watch("a", this::startSource, first::add).close();
    assertThat(sources).isEmpty();
  }
}
