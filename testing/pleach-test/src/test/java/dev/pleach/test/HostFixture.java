package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replicator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Provides a recoverable database with a host. */
abstract class HostFixture extends MemberFixture {
  static final int PHOTO_BYTES = 100_000;
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The quota of each host in bytes, which takes effect at its next start. */
  final Map<String, Long> quotas = new HashMap<>();

  final TestDevice host = newHost("host", 1_000_000);
  final DeviceSnapshot emptyHost = host.snapshot();
  final RecoverableDatabase created = ApiBridge.createRecoverableDatabase(owner.pleach(), "owner");

  HostFixture() {
    fill(created.database());
  }

  final TestDevice newHost(String name, long quota) {
    quotas.put(name, quota);
    Supplier<HostTerms> terms =
        () ->
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                quotas.get(name),
                5);
    return network
        .device(name, options -> options.keepsAttachments(true))
        .onStart(pleach -> pleach.hostFor(terms.get()));
  }

  static void hostAt(Database database, TestDevice node) {
    database.hostAt(node.address().text(), "user");
  }

  static Attachment put(TestDevice device) throws IOException {
    return device
        .pleach()
        .attachments()
        .put(new ByteArrayInputStream(new byte[PHOTO_BYTES]), "image/png");
  }

  static Attachment attach(TestDevice device, String id) throws IOException {
    Attachment photo = put(device);
    notes(device).insertOne(Document.of("_id", id, "photo", photo));
    return photo;
  }

  /** Returns a photo that only the host has. */
  Attachment photoOfLostPhone() throws IOException {
    hostAt(database(owner), host);
    TestDevice lost = add("lost", Role.WRITE);
    Attachment photo = attach(lost, "receipt");
    network.settle();
    lost.stop();
    return photo;
  }

  static void assertReads(TestDevice device, Attachment photo) throws IOException {
    try (InputStream in = device.pleach().attachments().open(photo)) {
      assertThat(in.readAllBytes()).hasSize(PHOTO_BYTES);
    }
  }

  static long usedBytes(TestDevice node) {
    return node.pleach().hostedUsers().get(0).bytes();
  }

  static List<PeerAddress> dialledBy(TestDevice device, TestNetwork network) {
    return network.await(device.pleach().replica().status()).replicators().stream()
        .map(Replicator::address)
        .toList();
  }
}
