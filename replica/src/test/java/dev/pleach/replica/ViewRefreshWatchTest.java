package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.commit.DocumentListeners;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewRefreshWatchTest {
  @Test
  void replaceAction_calledTwice_runsOnlyTheLastActionOnce() {
    ScopeId scope = ScopeId.of(new byte[32]);
    var listeners = new DocumentListeners();
    var watch = new ViewRefreshWatch(listeners, scope);
    List<String> calls = new ArrayList<>();
    watch.replaceAction(() -> calls.add("first"));
    watch.replaceAction(() -> calls.add("second"));

    listeners.viewsRefreshed(scope);

    assertThat(calls).containsExactly("second");
  }
}
