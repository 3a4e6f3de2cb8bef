package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.replica.SyncReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the sync state of a device that reaches no address of its invite. */
@Tag("long")
class RelayNeededTest {
  @ParameterizedTest
  @CsvSource({
    "/ip4/192.168.1.2/tcp/1, false, RELAY_NEEDED",
    "/ip4/100.64.0.1/tcp/1, true, RELAY_NEEDED",
    "/ip6/2001:db8::1/tcp/1, false, RELAY_NEEDED",
    "/ip4/203.0.113.7/tcp/1, false, NO_ROUTE",
    "/ip4/127.0.0.1/tcp/1, true, NO_ROUTE",
    "/ip4/10.0.0.1/tcp/1/p2p/r/p2p-circuit/p2p/a, false, NO_ROUTE"
  })
  void syncState_dialFails_dependsOnTheAddress(
      String address, boolean isPrivate, SyncReason reason) {
    try (Pleach pleach =
        Pleach.open(
            PleachOptions.builder(InMemStore.create(), InMemKeyStore.create())
                .transport(key -> new FailingTransport(new PeerId(key.publicKey())))
                .build())) {
      DatabaseId id = isPrivate ? DatabaseId.closed(new byte[32]) : DatabaseId.of(new byte[32]);
      Database database = pleach.join(new Invite(id, List.of(new PeerAddress(address))));
      await()
          .until(
              () ->
                  pleach
                          .replica()
                          .status()
                          .toCompletableFuture()
                          .join()
                          .replicators()
                          .get(0)
                          .failures()
                      > 0);

      assertThat(database.syncState().reason()).contains(reason);
    }
  }

  private record FailingTransport(PeerId self) implements Transport {
    @Override
    public void start(TransportListener listener) {}

    @Override
    public List<PeerAddress> listenAddresses() {
      return List.of();
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return true;
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return CompletableFuture.failedFuture(new TransportException("no answer"));
    }

    @Override
    public void close() {}
  }
}
