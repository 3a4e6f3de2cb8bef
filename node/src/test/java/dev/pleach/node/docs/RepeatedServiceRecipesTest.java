package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Fails each step of the restore, update and rollback scripts, and then repeats the script. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class RepeatedServiceRecipesTest {
  /** A store is a file with one line per change. A step fails before or after its effect. */
  private static final String FUNCTIONS =
      """
      set +e
      count() { n=$((n + 1)); [ $n != "$FAILING" ] || { : > failed; return 1; }; }
      step() { count && "$@" && count; }
      for name in cp mv mkdir tar touch; do eval "$name() { step command $name \\"\\$@\\"; }"; done
      for name in systemctl sync chown; do eval "$name() { step true; }"; done
      rm() { count && command rm "$@"; }
      upgrade() { [ "$2" != ./NEW.deb ] || : > lib/pleach/upgraded; }
      apt() { step upgrade "$@"; }
      pleach() { if [ "$1" = export ]; then cat "$3/store"; else cat >> "$3/store"; fi; }
      runuser() { shift 3; step "$@"; }
      """;

  private static final String FILES =
      """
      mkdir -p lib/pleach/keys backups/pleach-before
      echo current > lib/pleach/store
      echo copied > backups/pleach-before/store
      echo archived > backups/pleach.car
      tar -cf backups/pleach-keys.tar -C lib/pleach keys
      """;

  @TempDir private Path folder;

  @Test
  void restore_repeatedAfterAFailure_keepsTheReplacedDirectory() throws IOException {
    assertRepeatable(
        "Restore",
        "ls lib/pleach; cat lib/pleach/store; grep -h current backups/pleach-replaced*/store",
        "keys",
        "store",
        "archived",
        "current");
  }

  @Test
  void update_repeatedAfterAFailure_keepsACopyThatIsNotUpgraded() throws IOException {
    assertRepeatable(
        "Update",
        "ls backups/pleach-before; cat backups/pleach-before/store; ls lib/pleach/upgraded",
        "keys",
        "store",
        "current",
        "lib/pleach/upgraded");
  }

  @Test
  void rollback_repeatedAfterAFailure_keepsTheLaterChanges() throws IOException {
    assertRepeatable(
        "Rollback", "ls lib/pleach; sort -u lib/pleach/store", "store", "copied", "current");
  }

  private void assertRepeatable(String heading, String query, String... expected)
      throws IOException {
    String script =
        CodeBlocks.read("how-to/operate/production.md", heading).get(0).replace("/var/", "./");
    assertThat(script).as("a script without absolute paths").doesNotContain(" /");
    boolean hasFailed = true;
    for (int failing = 1; hasFailed; failing++) {
      Path root = Files.createDirectory(folder.resolve("failure-" + failing));
      try (Shell shell = new Shell(root)) {
        shell.export("FAILING", Integer.toString(failing));
        String output = shell.run(FILES + FUNCTIONS + script + "\necho $?");
        hasFailed = Files.exists(root.resolve("failed"));
        assertThat(output)
            .as("the exit code at failure %s", failing)
            .endsWith(hasFailed ? "1" : "0");
        if (hasFailed) {
          shell.export("FAILING", "");
          shell.run(FUNCTIONS + script);
        }
        assertThat(shell.run(query + "; find backups -name pleach").lines())
            .as("the files after failure %s", failing)
            .containsExactly(expected);
      }
    }
  }
}
