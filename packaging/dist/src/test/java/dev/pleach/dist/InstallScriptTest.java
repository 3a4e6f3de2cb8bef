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
 * Runs the Debian package's postinst in a temporary folder, without the commands that change the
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

  /** Runs the script, and returns the path of the token file. */
  private Path configure(String previousVersion) throws IOException {
    Path settings = Files.createDirectories(root.resolve("etc/pleach"));
    String script =
        Files.readString(
                Path.of(System.getProperty("pleach.root"), "packaging/dist/src/debian/postinst"))
            .replaceAll("/(etc|var|usr|run)/", root + "$0")
            .replaceAll("\\b(getent|groupadd|useradd|install|chgrp|deb-systemd-helper) ", "true ");
    BuildOutput.run("sh", "-c", script, "postinst", "configure", previousVersion);
    return settings.resolve("http-token.env");
  }
}
