package dev.pleach.verification.tidy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rejects files that were added to git by mistake, such as the data directory of a node. */
class TrackedFilesTest {
  private static final Set<String> FOLDERS_BESIDES_MODULES =
      Set.of(".ci", ".github", ".mvn", "docs");

  private static final Pattern KEY_FILE_NAME =
      Pattern.compile("(?i)(.*/)?(key|id_(rsa|ecdsa|ed25519)|.*\\.(key|pem|p12|pfx|jks|keystore))");
  private static final Pattern PEM_PRIVATE_KEY =
      Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----\\s+[A-Za-z0-9+/]{40}");

  @Test
  void trackedFiles_includeNoKeyFile() throws Exception {
    assertThat(trackedFiles())
        .filteredOn(name -> KEY_FILE_NAME.matcher(name).matches() || containsPrivateKey(name))
        .as("tracked key files; remove them with 'git rm --cached'")
        .isEmpty();
  }

  @Test
  void rootFolders_areModulesOrListed() throws Exception {
    Set<String> known = new HashSet<>(FOLDERS_BESIDES_MODULES);
    Repository.modules()
        .forEach(module -> known.add(Repository.root().relativize(module).getName(0).toString()));

    assertThat(
            trackedFiles().stream()
                .filter(name -> name.contains("/"))
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct())
        .as("tracked folders in the root of the repository")
        .containsExactlyInAnyOrderElementsOf(known);
  }

  @Test
  void trackedPoms_outsideTheExamples_areModules() throws Exception {
    assertThat(trackedFiles())
        .filteredOn(name -> name.endsWith("/pom.xml") && !name.matches("examples/.+/pom.xml"))
        .map(name -> Repository.root().resolve(name).getParent())
        .containsExactlyInAnyOrderElementsOf(Repository.modules());
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/keys/peer.key", "key", "server.pem", "a/b/Store.P12", "id_ed25519"})
  void keyFileName_isRecognized(String name) {
    assertThat(name).matches(KEY_FILE_NAME);
  }

  @Test
  void pemPrivateKey_isRecognized() {
    assertThat("-----BEGIN EC PRIVATE KEY-----\n" + "A".repeat(64))
        .containsPattern(PEM_PRIVATE_KEY);
  }

  private static boolean containsPrivateKey(String name) {
    Path file = Repository.root().resolve(name);
    try {
      return Files.isRegularFile(file)
          && PEM_PRIVATE_KEY.matcher(Files.readString(file, ISO_8859_1)).find();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> trackedFiles() throws IOException, InterruptedException {
    assumeTrue(Files.exists(Repository.root().resolve(".git")), "this is not a git checkout");
    Process git =
        new ProcessBuilder("git", "ls-files", "-z")
            .directory(Repository.root().toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor()).as("git ls-files printed: %s", output).isZero();
    List<String> names = List.of(output.split("\0"));
    assertThat(names).contains("pom.xml");
    return names;
  }
}
