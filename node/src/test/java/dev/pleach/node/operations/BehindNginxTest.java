package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.node.CommandRun;
import dev.pleach.node.Main;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.signal.SelfSignedCertificate;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node behind nginx with the settings and the nginx configuration from
 * how-to/operate/production.md. Only the ports and the files are replaced.
 *
 * <p>The tests need nginx and curl.
 */
@Tag("long")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
class BehindNginxTest {
  private static final String TOKEN = "YOUR-TOKEN";

  @TempDir private Path folder;
  private final String nginx = OperatorClient.program("nginx", "nginx");
  private final String curl = OperatorClient.program("curl", "curl");
  private final int tlsPort = freePort();
  private final int barePort = freePort();
  private final int peerPort = freePort();
  private final String site = "https://127.0.0.1:" + tlsPort;
  private final List<AutoCloseable> running = new ArrayList<>();

  private static int freePort() {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void tearDown() throws Exception {
    for (AutoCloseable one : running) {
      one.close();
    }
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(OperatorClient.docsFile("how-to/operate/production.md")))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private NodeProcess start(String name, List<String> javaOptions, String... options) {
    NodeProcess node =
        NodeProcess.start(
            javaOptions, folder.resolve(name), folder.resolve(name + ".log"), List.of(options));
    running.add(node);
    return node;
  }

  /**
   * Starts nginx with the documented server block, and with a second server block that has only a
   * minimal {@code proxy_pass}.
   */
  private void startNginx(NodeProcess node) throws Exception {
    SelfSignedCertificate certificate = SelfSignedCertificate.generate(folder);
    String server =
        blocks("nginx")
            .get(0)
            .replace("listen 443", "listen 127.0.0.1:" + tlsPort)
            .replace("listen [::]:443 ssl;", "")
            .replaceFirst("/etc/\\S+fullchain.pem", certificate.files().certificate().toString())
            .replaceFirst("/etc/\\S+privkey.pem", certificate.files().key().toString())
            .replace(":4002;", ":" + peerPort + ";")
            .replace("127.0.0.1:8001/", node.http() + "/");
    String all =
        """
        daemon off; master_process off; pid nginx.pid; error_log stderr;
        %s
        http {
          access_log off; client_body_temp_path body; proxy_temp_path proxy;
          fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
          %s
          server { listen 127.0.0.1:%d; location / { proxy_pass http://%s; } }
        }
        """
            .formatted(blocks("nginx").get(1), server, barePort, node.http());
    Path file = Files.writeString(folder.resolve("nginx.conf"), all);
    Path log = folder.resolve("nginx.log");
    Process process =
        new ProcessBuilder(nginx, "-p", folder.toString(), "-c", file.toString(), "-e", "stderr")
            .redirectError(log.toFile())
            .start();
    running.add(() -> process.destroyForcibly().waitFor());
    await("nginx listens")
        .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
        .until(this::isListening);
  }

  private boolean isListening() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), tlsPort)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    }
  }

  private List<String> trust() {
    return List.of(
        "-XX:TieredStopAtLevel=1",
        "-Djavax.net.ssl.trustStore=" + folder.resolve("store.p12"),
        "-Djavax.net.ssl.trustStorePassword=" + SelfSignedCertificate.PASSWORD);
  }

  private String client(String... words) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(trust());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of("client", "--http", site + "/admin", "--token", TOKEN));
    command.addAll(List.of(words));
    return OperatorClient.run(new ProcessBuilder(command));
  }

  private String curl(String... words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(curl, "-sSL", "--noproxy", "*", "-w", " %{http_code}"));
    command.addAll(List.of("--cacert", folder.resolve("certificate.pem").toString()));
    command.addAll(List.of(words));
    return OperatorClient.run(new ProcessBuilder(command));
  }

  private String requestAsPage(String token) throws Exception {
    return curl(
        site + "/admin/v1/page/status",
        "-d{}",
        "-HContent-Type: application/json",
        "-HOrigin: " + site,
        "-HAuthorization: Bearer " + token);
  }

  @Test
  void proxy_documentedConfiguration_servesPeersClientAndPage() throws Exception {
    String settings =
        blocks("properties")
            .get(0)
            .replace("/4002/", "/" + peerPort + "/")
            .replace(":9464", ":0")
            .replace("node.example.org", "127.0.0.1:" + tlsPort);
    Path file = Files.writeString(folder.resolve("node.conf"), settings);
    NodeProcess node =
        start("node", List.of("-XX:TieredStopAtLevel=1"), "--config", file.toString());
    startNginx(node);
    CommandRun untrusting = CommandRun.of("client", "--http", site + "/admin", "status");
    assertThat(untrusting.commandMessages())
        .singleElement()
        .asString()
        .contains(site, "trustStore");

    client("database", "create");
    client("collection", "create", "todos");
    client("doc", "insert", "todos", "{\"_id\": \"hedge\"}");
    byte[] photo = new byte[3 << 20]; // larger than the default body limit of nginx
    new Random(1).nextBytes(photo);
    client(
        "doc",
        "attach",
        "todos",
        "hedge",
        "photo",
        Files.write(folder.resolve("a.jpg"), photo).toString());
    String link =
        client("database", "invite", "--role", "write")
            .replaceAll("(?s).*\"link\":\"([^\"]+)\".*", "$1");

    NodeProcess device = start("device", trust());
    assertThat(
            CommandRun.of("client", "--http", device.http(), "database", "join", link).exitCode())
        .isZero();
    Path saved = folder.resolve("seen.jpg");
    String[] save = {
      "client",
      "--http",
      device.http(),
      "doc",
      "save",
      "todos",
      "hedge",
      "photo",
      "-o",
      saved.toString()
    };
    await("the attachment is saved")
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(200))
        .until(() -> CommandRun.of(save).exitCode() == 0);
    assertThat(saved).hasBinaryContent(photo);
    assertThat(
            OperatorClient.fromLog(folder.resolve("node.log"))
                .await("/metrics", "\npleach_peers 1\n"))
        .containsPattern("\npleach_sent_bytes_total \\d{7}")
        .containsPattern("\npleach_received_bytes_total [1-9]");

    assertThat(curl(site + "/admin")).contains("src=\"node.js\"").endsWith(" 200");
    assertThat(curl(site + "/admin/api.js")).contains("fetch('v1/'").endsWith(" 200");
    assertThat(requestAsPage(TOKEN)).contains(device.peerId()).endsWith(" 200");
    assertThat(requestAsPage("wrong")).endsWith(" 401");
  }

  @Test
  void proxy_nodeWithDefaults_rejectsPublicHostAndNeedsTheTokenBehindMinimalProxy()
      throws Exception {
    NodeProcess node = start("node", List.of("-XX:TieredStopAtLevel=1"), "--no-p2p");
    startNginx(node);
    assertThat(requestAsPage("")).endsWith(" 403");
    String bare = "127.0.0.1:" + barePort;
    assertThat(CommandRun.of("client", "--http", bare, "status").messages())
        .contains("the token is missing");
    assertThat(
            CommandRun.of("client", "--http", bare, "--token", node.token(), "status").exitCode())
        .isZero();
  }
}
