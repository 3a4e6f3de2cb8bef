package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The package of this system, unpacked into a folder that stands for the root. */
@Tag("dist")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DebianPackageTest {
  @TempDir private static Path root;
  private static Path deb;
  private static List<String> unit;

  @BeforeAll
  static void unpack() throws IOException {
    boolean isDebian = Built.here().isLinux() && Built.program("dpkg-deb").isPresent();
    Built.skipUnless(isDebian, "the Debian package needs Linux with dpkg-deb");
    deb = Built.one("pleach_*_" + Built.here().architecture() + ".deb");
    Built.run("dpkg-deb", "-x", deb, root);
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
  void theCommandOfTheUnit_runsANode(@TempDir Path scratch) throws IOException {
    String line =
        unit.stream().filter(each -> each.startsWith("ExecStart=")).findAny().orElseThrow();
    List<String> words = List.of(line.substring("ExecStart=".length()).split(" ", -1));
    Node.Launcher pleach = Node.withoutJava(Path.of(words.get(0)), scratch);
    try (Node node = new Node(pleach, words.subList(1, words.size()), scratch.resolve("log"))) {
      node.writesAndReads();
      node.endsWellOnSigtermTo(node.handle());
    }
    assertThat(root.resolve("var/lib/pleach")).isNotEmptyDirectory();
  }

  @Test
  void systemd_findsNoFaultInTheUnit(@TempDir Path scratch) throws IOException {
    Built.skipUnless(Built.program("systemd-analyze").isPresent(), "systemd-analyze is missing");
    Path file = Files.write(scratch.resolve("pleach.service"), unit);
    // It reads the other units of this machine too.
    assertThat(Built.run("systemd-analyze", "verify", "--man=no", file)).doesNotContain("pleach");
  }

  @Test
  void theSettings_areTheOperators_andTheDataIsNoFileOfThePackage() throws IOException {
    assertThat(Built.run("dpkg-deb", "-I", deb, "conffiles").lines())
        .containsExactly("/etc/pleach/pleach.properties");
    assertThat(Built.run("dpkg-deb", "-c", deb)).doesNotContain("/var/");
    assertThat(Built.run("dpkg-deb", "-f", deb, "Depends"))
        .containsPattern("libc6 \\(>= 2\\.\\d\\d\\)");
  }
}
