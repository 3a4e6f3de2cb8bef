package dev.pleach.browser.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the patches match TeaVM's runtime, and that a changed runtime fails the build. */
class RuntimePatcherTest {
  @Test
  void patch_currentRuntime_containsBodiesAsCode() throws IOException {
    JsBody body = new JsBody(List.of("a", "b"), "return a+\"\\n\";");
    assertThat(RuntimePatcher.patch(RuntimePatcher.readOriginal(), List.of(body)))
        .contains("[\"a,b,return a+\\\"\\\\n\\\";\", function(a,b) { return a+\"\\n\"; }]")
        .doesNotContain("new Function", "import(", "typeof process");
  }

  @Test
  void patch_changedRuntime_namesMismatch() throws IOException {
    String original = RuntimePatcher.readOriginal();
    assertRejected(original.replace("import(module)", "import(name)"), "'import(module)' exactly");
    assertRejected(original + "import(module)", "'import(module)' exactly");
    assertRejected(original + "new Function('')", "still contains 'new Function'");
  }

  private static void assertRejected(String runtime, String message) {
    assertThatThrownBy(() -> RuntimePatcher.patch(runtime, List.of()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(message);
  }
}
