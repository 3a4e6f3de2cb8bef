package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Debian package for this platform, unpacked into a folder that acts as the root
 * directory.
 *
 * <p>The check of the metadata needs {@code lintian}.
 */
@Tag("dist")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DebianPackageTest {
  @TempDir private static Path root;
  private static Path deb;
  private static List<String> unit;

  @BeforeAll
  static void unpack() throws IOException {
    boolean isDebian =
        BuildOutput.currentPlatform().isLinux() && BuildOutput.program("dpkg-deb").isPresent();
    BuildOutput.skipUnless(isDebian, "the Debian package needs Linux with dpkg-deb");
    BuildOutput.skipUnlessPlatformIsBuilt();
    deb = BuildOutput.findOne("pleach_*_" + BuildOutput.currentPlatform().architecture() + ".deb");
    BuildOutput.run("dpkg-deb", "-x", deb, root);
    unit =
        Files.readAllLines(root.resolve("usr/lib/systemd/system/pleach.service")).stream()
            .map(
                line ->
                    line.startsWith("ExecStart=")
                        ? line.replaceAll("(?<=[= ])/", root + "/")
                        : line)
            .toList();
  }

  @Test
  void unit_execStartCommand_runsNode(@TempDir Path scratch) throws IOException {
    String line =
        unit.stream().filter(each -> each.startsWith("ExecStart=")).findAny().orElseThrow();
    List<String> words = List.of(line.substring("ExecStart=".length()).split(" ", -1));
    NodeProcess.Launcher pleach = NodeProcess.withoutJava(Path.of(words.get(0)), scratch);
    try (NodeProcess node =
        new NodeProcess(pleach, words.subList(1, words.size()), scratch.resolve("log"))) {
      node.assertWritesAndReads();
      node.assertExitsCleanlyOnSigterm(node.handle());
    }
    assertThat(root.resolve("var/lib/pleach")).isNotEmptyDirectory();
  }

  @Test
  void systemd_findsNoFaultInTheUnitOrTheDocumentedDropIn(@TempDir Path scratch)
      throws IOException {
    BuildOutput.skipUnless(
        BuildOutput.program("systemd-analyze").isPresent(), "systemd-analyze is missing");
    Path file = Files.write(scratch.resolve("pleach.service"), unit);
    String guide = Files.readString(root.resolve("usr/share/doc/pleach/how-to/operate/install.md"));
    String dropIn =
        Pattern.compile("(?s)```ini\n(.*?)```")
            .matcher(guide)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    Files.writeString(
        Files.createDirectory(scratch.resolve("pleach.service.d")).resolve("via.conf"), dropIn);
    // systemd-analyze also reads the other units of this machine.
    assertThat(BuildOutput.run("systemd-analyze", "verify", "--man=no", file))
        .doesNotContain("pleach");
  }

  @Test
  void unit_invalidSettings_preventARestart(@TempDir Path scratch) throws IOException {
    Path settings = Files.writeString(scratch.resolve("pleach.properties"), "lisen = 4001\n");
    List<String> start =
        List.of("start", "--config", settings.toString(), "--data", scratch + "/data");
    Process node =
        NodeProcess.withoutJava(root.resolve("usr/bin/pleach"), scratch).with(start).start();

    assertThat(unit).contains("RestartPreventExitStatus=" + node.onExit().join().exitValue());
  }

  @Test
  void licenses_areInThePackage() throws IOException {
    LicensesTest.assertComplete(
        root.resolve("usr/lib/pleach"), root.resolve("usr/share/doc/pleach"));
  }

  @Test
  void lintian_findsNoErrorInTheMetadata() throws IOException {
    BuildOutput.skipUnless(BuildOutput.program("lintian").isPresent(), "lintian is missing");
    // All checks together take more than twice as long.
    String checks =
        "fields/mail-address,fields/package-relations,debian/changelog,debian/copyright";
    BuildOutput.run("lintian", "--fail-on", "error", "--check-part", checks, deb);
  }

  @Test
  void package_marksSettingsAsConffileAndContainsNoDataFiles() throws IOException {
    assertThat(BuildOutput.run("dpkg-deb", "-I", deb, "conffiles").lines())
        .containsExactly("/etc/pleach/pleach.properties");
    assertThat(BuildOutput.run("dpkg-deb", "-c", deb))
        .contains("/usr/bin/pleach")
        .doesNotContain("/var/", "/usr/local/");
    assertThat(BuildOutput.run("dpkg-deb", "-f", deb, "Depends"))
        .containsPattern("libc6 \\(>= 2\\.\\d\\d\\)");
  }
}
