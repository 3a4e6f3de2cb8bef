package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.PublicKey;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.port.PeerId;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests hosting with {@code --host-for} from the command line. */
@Tag("integration")
class HostingTest {
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final PeerId PEER = new PeerId(PublicKey.of(new byte[32]));

  @TempDir Path folder;

  private static CommandRun run(NodeProcess node, String... arguments) {
    return CommandRun.of(
        Stream.concat(Stream.of("client", "--http", node.http()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void user_tokenOfAnySecret_returnsUser() {
    HostTokens tokens = new HostTokens(List.of("a later secret of the node", " " + SECRET + "\n"));
    String token = new HostTokens(List.of(SECRET)).issue("jörg@example.org");

    assertThat(token)
        .isEqualTo(
            "jörg@example.org.8525ac17ba1f1d35d7c587922265ace006ea74c3549eea97027f112ddd59c349");
    assertThat(tokens.user(PEER, token)).contains("jörg@example.org");
    assertThat(tokens.user(PEER, SECRET)).contains(PEER.toString());
    assertThat(List.of("", ".", "x" + token, token + "0", SECRET + "0"))
        .allMatch(wrong -> tokens.user(PEER, wrong).isEmpty());
  }

  @Test
  void start_shortSecret_failsBeforeCreatingDataDirectory() {
    CommandRun start =
        CommandRun.of("start", "--data", folder.resolve("data").toString(), "--host-for", "short");

    assertThat(start.exitCode()).isEqualTo(2);
    assertThat(start.messages()).contains("5 characters", "openssl rand");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void host_validToken_hostsDatabase() {
    String token = CommandRun.of("host-token", "alice", "--host-for", SECRET).output().strip();
    List<String> hosting =
        List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", SECRET, "--host-quota", "5MB");
    try (NodeProcess host =
            NodeProcess.start(folder.resolve("host"), folder.resolve("host.log"), hosting);
        NodeProcess alice =
            NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), List.of())) {
      assertThat(run(alice, "database", "create").exitCode()).isZero();
      assertThat(run(alice, "database", "host", host.address(), "bob.00").messages())
          .contains("does not know the token");

      assertThat(run(alice, "database", "host", host.address(), token).output())
          .contains("\"bytesMax\":5000000");

      assertThat(run(host, "database", "list").output())
          .isEqualTo(run(alice, "database", "list").output());
      assertThat(run(host, "database", "users").values())
          .extracting(one -> one.path("user").asText())
          .containsExactly("alice");

      String address = run(alice, "database", "address").values().get(0).path("address").asText();
      assertThat(run(host, "--database", address, "database", "delete", "--yes").messages())
          .contains("--discard-unsent");
      assertThat(run(alice, "database", "unhost", host.address(), token).exitCode()).isZero();
      assertThat(run(host, "database", "list").values()).isEmpty();
      assertThat(run(alice, "database", "host", host.address(), token).exitCode()).isZero();
      assertThat(run(host, "database", "leave").output()).contains("left");
      assertThat(run(host, "database", "list").values()).isEmpty();
      assertThat(run(host, "database", "users").values()).isEmpty();
      assertThat(
              run(host, "--database", address, "database", "delete", "--discard-unsent", "--yes")
                  .output())
          .contains("\"deleted\":true");
    }
  }
}
