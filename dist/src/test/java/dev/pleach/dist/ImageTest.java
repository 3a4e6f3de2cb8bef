package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the container image by running it like a container engine: with only its own files, as its
 * user, and as process 1.
 */
@Tag("dist")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ImageTest {
  /** The script that enters the image. Its mounts disappear together with their namespace. */
  private static final String ENTER =
      """
      root=$1 user=$2 chroot=$3 mount=$4
      shift 4
      "$mount" --bind "$root" "$root" &&
        "$mount" -t proc proc "$root/proc" &&
        "$mount" --bind /dev/null "$root/dev/null" &&
        "$mount" --bind /dev/urandom "$root/dev/urandom" &&
        "$mount" --bind /dev/urandom "$root/dev/random" &&
        exec "$chroot" --userspec="$user" "$root" "$@"
      """;

  @TempDir private Path folder;
  private Path root;
  private JsonNode config;

  @BeforeEach
  void unpackImage() throws IOException {
    Built.skipUnless(Built.here().isLinux() && ImageBase.canBeTaken(), "the image needs Debian");
    Built.skipUnlessPackedHere();
    root = Files.createDirectories(folder.resolve("root/proc")).getParent();
    for (String device : List.of("null", "random", "urandom")) {
      Files.createFile(Files.createDirectories(root.resolve("dev")).resolve(device));
    }
    config = unpack(Built.one("pleach-*-image.tar"), root);
  }

  @Test
  void licenses_coverTheNodeAndEverySystemLibrary() throws IOException {
    LicensesTest.assertComplete(root.resolve("opt/pleach"), root.resolve("opt/pleach"));
    List<Path> programs;
    try (Stream<Path> files = Files.walk(root)) {
      programs =
          files
              .filter(Files::isRegularFile)
              .map(file -> Path.of("/").resolve(root.relativize(file)))
              .filter(file -> file.toString().matches("/(usr/)?(bin|lib[^/]*)/.*(\\.so.*|sh)"))
              .toList();
    }
    assertThat(programs).anyMatch(file -> file.endsWith("libc.so.6"));
    List<String> sources = Files.readAllLines(root.resolve("usr/share/doc/SOURCES.txt"));
    for (Path program : programs) {
      Set<String> packages = Dpkg.packagesOf(List.of(program.toRealPath()));
      assertThat(packages).as("the package of %s", program).isNotEmpty();
      for (String name : packages) {
        assertThat(Path.of(root + Dpkg.copyright(name).toString())).isNotEmptyFile();
        assertThat(sources).contains(Dpkg.source(name));
      }
    }
    assertThat(root.resolve("usr/share/common-licenses/LGPL-2.1")).isNotEmptyFile();
  }

  @Test
  void webRtc_libraryInTheOperatorFolder_isFound() throws IOException {
    Built.skipUnlessWebRtcLinks(folder);
    Node.Launcher pleach = launcher();
    Path jar = Jars.nativeWebRtc(Built.SOURCES);
    Path place = Files.createDirectories(Path.of(root + Jars.OPERATOR_FOLDER));
    Files.copy(jar, place.resolve(jar.getFileName()));
    Built.run("chmod", "-R", "a+rX", root.resolve("usr/local"));
    List<String> start = texts(config.required("Cmd"));
    start.addAll(Node.WEBRTC_OPTIONS);

    try (Node node = new Node(pleach, start, folder.resolve("log"))) {
      node.writesAndReads();
    }
  }

  private Node.Launcher launcher() throws IOException {
    Built.skipUnless(canEnter(root), "the image needs root, unshare and chroot");
    String user = config.required("User").asText();
    return arguments -> {
      ProcessBuilder builder = entering(root, user, Built.program("chroot").orElseThrow());
      builder.command().addAll(texts(config.required("Entrypoint")));
      builder.command().addAll(arguments);
      builder.environment().clear();
      for (String variable : texts(config.required("Env"))) {
        String[] halves = variable.split("=", 2);
        builder.environment().put(halves[0], halves[1]);
      }
      return builder;
    };
  }

  @Test
  void aContainer_runsANode_notAsRoot_withItsDataInTheVolume() throws IOException {
    try (Node node = new Node(launcher(), texts(config.required("Cmd")), folder.resolve("log"))) {
      node.writesAndReads();
      node.endsWellOnSigtermTo(node.handle().children().findFirst().orElseThrow());
    }

    Path volume = root.resolve(config.required("Volumes").fieldNames().next().substring(1));
    try (Stream<Path> files = Files.list(volume)) {
      Path written = files.findAny().orElseThrow();
      assertThat(Files.getAttribute(written, "unix:uid")).isEqualTo(10001);
    }
  }

  private JsonNode unpack(Path image, Path root) throws IOException {
    Built.run("tar", "-xf", image, "-C", folder);
    ObjectMapper json = new ObjectMapper();
    JsonNode manifest = json.readTree(folder.resolve("manifest.json").toFile()).required(0);
    for (String layer : texts(manifest.required("Layers"))) {
      Built.run("tar", "--numeric-owner", "-xpf", folder.resolve(layer), "-C", root);
    }
    Path config = folder.resolve(manifest.required("Config").asText());
    return json.readTree(config.toFile()).required("config");
  }

  private static boolean canEnter(Path root) throws IOException {
    return Stream.of("unshare", "mount", "chroot").allMatch(name -> Built.program(name).isPresent())
        && Files.getAttribute(root, "unix:uid").equals(0)
        && entering(root, "0:0", Path.of("true")).start().onExit().join().exitValue() == 0;
  }

  private static ProcessBuilder entering(Path root, String user, Path chroot) {
    String unshare = Built.program("unshare").orElseThrow().toString();
    String mount = Built.program("mount").orElseThrow().toString();
    ProcessBuilder builder = new ProcessBuilder(unshare, "--mount", "--pid", "--fork");
    builder.command().addAll(List.of("/bin/sh", "-c", ENTER, "enter"));
    builder.command().addAll(List.of(root.toString(), user, chroot.toString(), mount));
    return builder;
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(each -> texts.add(each.asText()));
    return texts;
  }
}
