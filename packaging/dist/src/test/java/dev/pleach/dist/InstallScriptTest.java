package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Debian package's scripts in a temporary folder, without the commands that change the
 * system.
 */
@Tag("dist")
@EnabledOnOs(OS.LINUX)
class InstallScriptTest {
  @TempDir private Path root;

  @Test
  void configure_firstInstallation_generatesOneTokenThatOnlyTheOwnerReads() throws IOException {
    Path file = configure("");
    String content = Files.readString(file);

    assertThat(content).matches("PLEACH_HTTP_TOKEN=[0-9a-f]{64}\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(configure("")).hasContent(content);
    assertThat(configure("0.1.0")).hasContent(content);
  }

  @Test
  void configure_upgrade_generatesNoToken() throws IOException {
    assertThat(configure("0.1.0")).doesNotExist();
  }

  @Test
  void remove_thenPurge_keepsTheData() throws IOException {
    Path token = configure("");
    Path data = Files.createDirectories(root.resolve("var/lib/pleach")).resolve("store");
    Files.writeString(data, "documents");

    run("postrm", "remove", "");
    assertThat(token).exists();
    run("postrm", "purge", "");

    assertThat(token).doesNotExist();
    assertThat(data).hasContent("documents");
  }

  /** Runs postinst, and returns the path of the token file. */
  private Path configure(String previousVersion) throws IOException {
    Path settings = Files.createDirectories(root.resolve("etc/pleach"));
    run("postinst", "configure", previousVersion);
    return settings.resolve("http-token.env");
  }

  private void run(String name, String action, String version) throws IOException {
    String script =
        Files.readString(
                Path.of(System.getProperty("pleach.root"), "packaging/dist/src/debian", name))
            .replaceAll("/(etc|var|usr|run)/", root + "$0")
            .replaceAll("\\b(getent|groupadd|useradd|install|chgrp|deb-systemd-helper) ", "true ");
    BuildOutput.run("sh", "-c", script, name, action, version);
  }
}
