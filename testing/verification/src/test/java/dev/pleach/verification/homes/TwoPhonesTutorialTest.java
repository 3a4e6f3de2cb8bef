package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.Main;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/tutorial/two-phones.md with devices behind NAT routers.
 *
 * <p>The test needs Linux and root, to create network namespaces. The test also needs {@code nft}
 * and {@code tc} (Debian: nftables, iproute2).
 */
@Tag("long")
@Tag("integration")
@Timeout(600)
class TwoPhonesTutorialTest {
  private static final Pattern SERVER = Pattern.compile("\"server\":\"([^\"]+)\"");

  @TempDir private Path folder;
  private VirtualInternet network;
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  @BeforeEach
  void startNetwork() throws IOException {
    network = VirtualInternet.createOrSkip();
    Files.writeString(folder.resolve("hosts"), "51.0.0.9 sync.example.org\n127.0.0.1 localhost\n");
  }

  @AfterEach
  void stopNetwork() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    if (network != null) {
      network.close();
    }
  }

  /** Each command ends before the next command starts, so the phones are never online together. */
  @Test
  void phones_slowLinksAndNeverOnlineTogether_exchangePhotos() throws Exception {
    network.configureRouter("b", "symmetric");
    network.limitRate("a", "100kbit");
    network.limitRate("b", "100kbit");
    ByteBuffer hedge = writePhoto("hedge.jpg", 140_000);
    ByteBuffer gate = writePhoto("gate.jpg", 5_000);

    List<String> created = runAlbum("a", "alice", "create", startServer());
    String recoveryLink = created.get(0).replace("Recovery link, for paper: ", "");
    String link = created.get(1).replace("Invite: ", "");
    runAlbum("a", "alice", "add", "hedge.jpg");
    runAlbum("b", "bob", "join", link);
    runAlbum("b", "bob", "save", "bob-photos");
    runAlbum("b", "bob", "add", "gate.jpg");
    runAlbum("a", "alice", "save", "alice-photos");

    assertThat(readPhotos("bob-photos")).containsExactly(hedge);
    assertThat(readPhotos("alice-photos")).containsExactlyInAnyOrder(hedge, gate);

    runAlbum("a", "replacement", "join", recoveryLink);
    runAlbum("a", "replacement", "save", "recovered-photos");
    assertThat(readPhotos("recovered-photos")).containsExactlyInAnyOrder(hedge, gate);
  }

  private String startServer() throws IOException {
    Process node =
        start("r", Main.class, "start", "--data", "server", "--server", "sync.example.org");
    Matcher server =
        SERVER.matcher(String.valueOf(node.inputReader(StandardCharsets.UTF_8).readLine()));
    assertThat(server.find()).as("%s", log()).isTrue();
    assertThat(server.group(1)).startsWith("/dns/sync.example.org/tcp/4001/p2p/");
    return server.group(1);
  }

  private List<String> runAlbum(String host, String... arguments) throws Exception {
    Process album = start(host, Album.class, arguments);
    assertThat(album.waitFor(3, TimeUnit.MINUTES)).as("%s: %s", List.of(arguments), log()).isTrue();
    List<String> output = album.inputReader(StandardCharsets.UTF_8).lines().toList();
    assertThat(output).as("%s: %s", List.of(arguments), log()).endsWith("COMPLETE");
    return output;
  }

  private Process start(String host, Class<?> program, String... arguments) throws IOException {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    java.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    java.add("-Djdk.net.hosts.file=" + folder.resolve("hosts"));
    java.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
    java.addAll(List.of(arguments));
    java.addAll(
        0,
        List.of(
            "env", "--chdir=" + folder)); // Entering the namespaces resets the working directory.
    Process process =
        new ProcessBuilder(network.commandOn(host, java))
            .redirectError(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
            .start();
    processes.add(process);
    return process;
  }

  private String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  private ByteBuffer writePhoto(String name, int length) throws IOException {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    Files.write(folder.resolve(name), bytes);
    return ByteBuffer.wrap(bytes);
  }

  private List<ByteBuffer> readPhotos(String name) throws IOException {
    List<ByteBuffer> photos = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder.resolve(name))) {
      for (Path file : files.toList()) {
        photos.add(ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    }
    return photos;
  }
}
