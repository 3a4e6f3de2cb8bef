package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the backup scripts of the manual with a program that fails after writing its output. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class FailedBackupRecipesTest {
  /** An operator's shell continues after a failure, unlike the shell of the tests. */
  private static final String FUNCTIONS =
      """
      set +e
      systemctl() { :; }
      apt() { :; }
      sync() { :; }
      runuser() { echo new; [ "$FAILING" != export ]; }
      pg_dump() { echo new > "$6"; [ "$FAILING" != pg_dump ]; }
      tar() { echo new > "$2"; [ "$FAILING" != tar ]; }
      cp() { command cp "$@"; [ "$FAILING" != cp ]; }
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "production.md, Backup, export, backups/pleach.car",
    "production.md, Backup, tar, backups/pleach-keys.tar",
    "production.md, Update, cp, backups/pleach-before/store",
    "stores.md, Backing up PostgreSQL, pg_dump, alice.dump",
    "stores.md, Backing up PostgreSQL, tar, alice.tar"
  })
  void script_programFails_replacesTheFormerBackupOnlyAtTheNextSuccess(
      String page, String heading, String failing, String backup) throws IOException {
    String script =
        CodeBlocks.read("how-to/operate/" + page, heading).get(0).replace("/var/", "./");
    assertThat(script).as("a script without absolute paths").doesNotContain(" /");
    try (Shell shell = new Shell(folder)) {
      shell.run("mkdir -p lib/pleach backups/pleach-before; echo new > lib/pleach/store");
      Files.writeString(folder.resolve(backup), "former");

      shell.export("FAILING", failing);
      assertThat(shell.run(FUNCTIONS + script + "\necho $?")).isEqualTo("1");
      assertThat(folder.resolve(backup)).hasContent("former");
      assertThat(folder.resolve("lib/pleach/store")).hasContent("new");

      shell.export("FAILING", "");
      shell.run(FUNCTIONS + script);
      assertThat(folder.resolve(backup)).hasContent("new");
    }
  }
}
