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
class ContainerImageTest {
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
    BuildOutput.skipUnless(
        BuildOutput.currentPlatform().isLinux() && ImageBase.isAvailable(),
        "the image needs Debian");
    BuildOutput.skipUnlessPlatformIsBuilt();
    root = Files.createDirectories(folder.resolve("root/proc")).getParent();
    for (String device : List.of("null", "random", "urandom")) {
      Files.createFile(Files.createDirectories(root.resolve("dev")).resolve(device));
    }
    config = unpack(BuildOutput.findOne("pleach-*-image.tar"), root);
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
      Set<String> packages = Dpkg.packagesOf(originalsOf(program));
      assertThat(packages).as("the package of %s", program).isNotEmpty();
      for (String name : packages) {
        assertThat(Path.of(root + Dpkg.copyright(name).toString())).isNotEmptyFile();
        assertThat(sources).contains(Dpkg.source(name));
      }
    }
    assertThat(root.resolve("usr/share/common-licenses/LGPL-2.1")).isNotEmptyFile();
  }

  /** Returns the files in the same folder of this machine that equal a file of the image. */
  private List<Path> originalsOf(Path program) throws IOException {
    List<Path> originals = new ArrayList<>();
    try (Stream<Path> siblings = Files.list(program.resolveSibling(""))) {
      for (Path sibling : siblings.filter(Files::isRegularFile).toList()) {
        if (Files.mismatch(sibling, Path.of(root + program.toString())) == -1) {
          originals.add(sibling.toRealPath());
        }
      }
    }
    assertThat(originals).as("the originals of %s", program).isNotEmpty();
    return originals;
  }

  @Test
  void webRtc_libraryInTheOperatorFolder_isFound() throws IOException {
    BuildOutput.skipUnlessWebRtcLinks(folder);
    NodeProcess.Launcher pleach = launcher();
    Path jar = Jars.nativeWebRtc(BuildOutput.SOURCES);
    Path operatorFolder = Files.createDirectories(Path.of(root + Jars.OPERATOR_FOLDER));
    Files.copy(jar, operatorFolder.resolve(jar.getFileName()));
    BuildOutput.run("chmod", "-R", "a+rX", root.resolve("usr/local"));
    List<String> start = texts(config.required("Cmd"));
    start.addAll(NodeProcess.WEBRTC_OPTIONS);

    try (NodeProcess node = new NodeProcess(pleach, start, folder.resolve("log"))) {
      node.assertWritesAndReads();
    }
  }

  private NodeProcess.Launcher launcher() throws IOException {
    BuildOutput.skipUnless(canEnter(root), "the image needs root, unshare and chroot");
    String user = config.required("User").asText();
    return arguments -> {
      ProcessBuilder builder =
          enterCommand(root, user, BuildOutput.program("chroot").orElseThrow());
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
  void container_runsNodeAsNonRootWithDataInVolume() throws IOException {
    try (NodeProcess node =
        new NodeProcess(launcher(), texts(config.required("Cmd")), folder.resolve("log"))) {
      node.assertWritesAndReads();
      node.assertExitsCleanlyOnSigterm(node.handle().children().findFirst().orElseThrow());
    }

    Path volume = root.resolve(config.required("Volumes").fieldNames().next().substring(1));
    try (Stream<Path> files = Files.list(volume)) {
      Path written = files.findAny().orElseThrow();
      assertThat(Files.getAttribute(written, "unix:uid")).isEqualTo(10001);
    }
  }

  private JsonNode unpack(Path image, Path root) throws IOException {
    BuildOutput.run("tar", "-xf", image, "-C", folder);
    ObjectMapper json = new ObjectMapper();
    JsonNode manifest = json.readTree(folder.resolve("manifest.json").toFile()).required(0);
    for (String layer : texts(manifest.required("Layers"))) {
      BuildOutput.run("tar", "--numeric-owner", "-xpf", folder.resolve(layer), "-C", root);
    }
    Path config = folder.resolve(manifest.required("Config").asText());
    return json.readTree(config.toFile()).required("config");
  }

  private static boolean canEnter(Path root) throws IOException {
    return Stream.of("unshare", "mount", "chroot")
            .allMatch(name -> BuildOutput.program(name).isPresent())
        && Files.getAttribute(root, "unix:uid").equals(0)
        && enterCommand(root, "0:0", Path.of("true")).start().onExit().join().exitValue() == 0;
  }

  private static ProcessBuilder enterCommand(Path root, String user, Path chroot) {
    String unshare = BuildOutput.program("unshare").orElseThrow().toString();
    String mount = BuildOutput.program("mount").orElseThrow().toString();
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
