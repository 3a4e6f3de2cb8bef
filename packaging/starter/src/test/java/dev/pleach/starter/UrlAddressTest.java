package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Replicator;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UrlAddressTest {
  @TempDir private Path folder;

  @Test
  void callsThatDial_urlWithPath_connectAndStoreMultiaddr() {
    try (Pleach host = open("host", "/ip4/127.0.0.1/tcp/0/ws");
        Pleach ann = open("ann")) {
      host.hostFor(
          new HostTerms(
              (peer, token) -> CompletableFuture.completedFuture(Optional.of("ann")),
              100_000_000,
              10));
      String port = host.replica().listenAddresses().get(0).text().split("/", -1)[4];
      PeerAddress url = new PeerAddress("ws://127.0.0.1:" + port + "/api/pleach");
      String multiaddr = "/ip4/127.0.0.1/tcp/" + port + "/ws/http-path/api%2Fpleach";
      Replica replica = ann.replica();

      assertThat(join(replica.connect(url))).isEqualTo(host.replica().peerId());
      join(replica.addReplicator(url));
      assertThat(join(replica.status()).replicators())
          .extracting(Replicator::address)
          .containsExactly(new PeerAddress(multiaddr));
      assertThat(join(replica.pauseReplicator(url))).isTrue();
      assertThat(join(replica.resumeReplicator(url))).isTrue();
      assertThat(join(replica.removeReplicator(url))).isTrue();

      Database garden = ann.privateDatabase("garden");
      assertThat(garden.hostAt(url.text(), "token").databases()).isEqualTo(1);
      assertThat(garden.invite().peers())
          .contains(new PeerAddress(multiaddr + "/p2p/" + host.replica().peerId()));
      garden.stopHostingAt(url.text(), "token", UnsentChanges.DISCARD);
    }
  }

  @Test
  void callsThatDial_invalidUrl_giveRemedy() {
    try (Pleach ann = open("ann")) {
      assertThatThrownBy(() -> join(ann.replica().connect(new PeerAddress("127.0.0.1:1"))))
          .hasMessageContaining("write wss://127.0.0.1:1");
      PeerAddress withQuery = new PeerAddress("ws://127.0.0.1:1/api?a=1");
      assertThatThrownBy(() -> join(ann.replica().addReplicator(withQuery)))
          .hasMessageContaining("remove the query");
    }
  }

  private Pleach open(String name, String... addresses) {
    return Pleach.open(folder.resolve(name), options -> options.listen(addresses));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
