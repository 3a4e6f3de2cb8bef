package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Invite;
import dev.pleach.node.internal.cli.client.ClientCommandsTest;
import dev.pleach.node.internal.demo.WebDemo;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests closing a {@link WebDemo}. */
@Tag("integration")
class WebDemoTest {
  private final List<String> closed = new ArrayList<>();

  private AutoCloseable failingResource(String name, Exception failure) {
    return () -> {
      closed.add(name);
      throw failure;
    };
  }

  @Test
  void close_someResourcesFail_closesAllInReverseOrder() {
    WebDemo demo = new WebDemo(Path.of("unused"), WebDemo.host(Optional.empty()));
    IOException checked = new IOException("the first");
    RuntimeException unchecked = new IllegalStateException("the last");
    demo.register(failingResource("first", checked));
    demo.register(() -> closed.add("middle"));
    demo.register(failingResource("last", unchecked));
    assertThatThrownBy(demo::close)
        .hasSuppressedException(checked)
        .hasSuppressedException(unchecked);
    assertThat(closed).containsExactly("last", "middle", "first");
    demo.close();
    assertThat(closed).as("once each").hasSize(3);
  }

  /** The test timeout is shorter than the demo's timeout for joining. */
  @Test
  @Timeout(60)
  void close_threadWaitsForList_wakesThread(@TempDir Path folder) throws IOException {
    WebDemo demo = new WebDemo(folder, WebDemo.host(Optional.empty()));
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String peer =
          "/ip4/127.0.0.1/tcp/"
              + silent.getLocalPort()
              + "/p2p/"
              + ClientCommandsTest.UNKNOWN_PEER_ID;
      DatabaseId database = DatabaseId.of(new byte[32]);
      Invite invite = new Invite(database, List.of(new PeerAddress(peer)));
      CompletableFuture<Void> joining =
          CompletableFuture.runAsync(() -> demo.join("guest", invite));
      silent.accept().close(); // the demo is now dialling peers
      demo.close();
      assertThatThrownBy(joining::join).isInstanceOf(CompletionException.class);
    } finally {
      demo.close();
    }
  }
}
