package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.SyncReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a relay on loopback that closes each connection after 128 KiB. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class LimitedRelayTest {
  @TempDir private Path folder;

  @Test
  void sync_writeExceedsTheLimit_bothDevicesReportTheRelay() {
    Libp2pOptions libp2p =
        Libp2pOptions.defaults()
            .asRelay()
            .withLimit(Libp2pOptions.Limit.RELAYED_BYTES_MAX, 128 << 10)
            .withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    try (Pleach server =
            Pleach.open(
                folder.resolve("server"),
                options -> options.transport(key -> Libp2pTransports.create(key, libp2p)));
        Pleach alice = open("alice", server);
        Pleach bob = open("bob", server)) {
      Database ofAlice = ApiBridge.createDatabase(alice);
      Collection sent = ofAlice.createCollection("notes");
      Database ofBob = bob.join(ofAlice.invite());
      Collection received = ofBob.awaitCollection("notes", Duration.ofMinutes(1));
      sent.insertMany(IntStream.range(0, 300).mapToObj(id -> randomDocument(id, 1_000)).toList());
      await().until(() -> received.countDocuments() == 300);

      sent.insertOne(randomDocument(300, 150_000));
      await()
          .until(
              () ->
                  Stream.of(ofAlice, ofBob)
                      .allMatch(
                          one ->
                              one.syncState()
                                  .reason()
                                  .equals(Optional.of(SyncReason.RELAY_LIMIT))));
      assertThat(ofAlice.syncState().isSaved()).isFalse();
    }
  }

  private Pleach open(String name, Pleach relay) {
    return Pleach.open(
        folder.resolve(name),
        options -> options.listen().relay(relay.replica().listenAddresses().get(0).text()));
  }

  private static Document randomDocument(int id, int size) {
    byte[] bytes = new byte[size];
    new Random(id).nextBytes(bytes);
    return Document.of("_id", id, "bytes", bytes);
  }
}
