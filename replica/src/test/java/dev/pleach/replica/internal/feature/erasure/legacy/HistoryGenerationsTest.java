package dev.pleach.replica.internal.feature.erasure.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.replica.LegacyPurgeWriter;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how replicas apply the history generations that earlier releases write. Ann owns a private
 * database with one document. The erasure list is in another scope than the document.
 */
@Tag("long")
class HistoryGenerationsTest {
  private static final Duration SYNC_TIME = Duration.ofSeconds(5);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Random random = new Random(1);
  private final Device ann = new Device();
  private final MembersHandle members = await(ann.replica.internal().createPrivateDatabase("Ann"));
  private final DatabaseId names = await(members.names()).orElseThrow();
  private final ScopeMembership list = scope("list");
  private final ScopeMembership jobs = scope("jobs");
  private final DocumentName job = jobs.document("job");

  private final class Device {
    private final KeyStore keys = InMemKeyStore.create(random::nextBytes);
    private final Store store = InMemStore.create();
    private Transport transport = network.transport(keys.peerKey());
    private Replica replica = open();

    private Replica open() {
      return Replica.open(
          scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
    }

    void restart() {
      await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
      transport = network.transport(keys.peerKey());
      replica = open();
      scheduler.runUntilIdle();
    }

    void set(String field) {
      await(replica.edit(job, (editor, now) -> editor.set(Path.of(field), Value.of(true))));
    }

    void increment() {
      await(replica.edit(job, (editor, now) -> editor.increment(Path.of("count"), Value.of(1))));
    }

    void purge() {
      await(LegacyPurgeWriter.purge(replica, list.scopeId(), jobs, job));
    }

    boolean hasReplacedJob() {
      return !replica.erasures().current(job).equals(job);
    }

    Optional<Value> value() {
      return await(replica.read(replica.erasures().current(job).documentId()))
          .map(state -> state.toValue());
    }

    Set<String> fields() {
      return value().map(map -> ((Value.MapValue) map).entries().keySet()).orElse(Set.of());
    }
  }

  @BeforeEach
  void createJob() {
    await(ann.replica.join(list));
    await(ann.replica.join(jobs));
    ann.set("draft");
    ann.set("roof");
  }

  private <T> T await(CompletionStage<T> stage) {
    return scheduler.await(stage);
  }

  private ScopeMembership scope(String name) {
    return ScopeMembership.closed(names.scopeSecret(name), members.database());
  }

  private Device invite(Role role) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    await(
        members.write(
            (entries, now) ->
                List.of(entries.invite(now, role, Set.of(), OptionalLong.empty(), "x", secret))));
    Device device = new Device();
    await(await(device.replica.internal().members(members.database())).accept(secret, "y"));
    await(device.replica.join(list));
    await(device.replica.join(jobs));
    sync(device, ann);
    sync(device, ann);
    assertThat(device.value()).isEqualTo(ann.value());
    return device;
  }

  private void setRole(Device device, Optional<Role> role) {
    Cid member =
        await(members.state()).member(device.keys.peerKey().publicKey()).orElseThrow().id();
    await(members.decide(member, role, Set.of()));
  }

  /** Connects two devices for a while, and returns true if both then report being in sync. */
  private boolean sync(Device one, Device other) {
    PeerId peer = await(one.replica.connect(other.replica.listenAddresses().get(0)));
    scheduler.advance(SYNC_TIME);
    var first = one.replica.awaitInSync().toCompletableFuture();
    var second = other.replica.awaitInSync().toCompletableFuture();
    scheduler.advance(SYNC_TIME);
    boolean isInSync = first.isDone() && second.isDone();
    await(one.replica.disconnect(peer));
    return isInSync;
  }

  /** Passes the erasure list from one device to Ann, without any document of the other scope. */
  private void sendOnlyListToAnn(Device from, Device phone) {
    await(phone.replica.discard(jobs.scopeId()));
    sync(from, phone);
    sync(phone, ann);
    assertThat(await(ann.replica.erasures().awaitedEditions())).isNotEmpty();
  }

  @Test
  void generation_concurrentEdit_replacesDocumentAndRetainsEdit() {
    Device bob = invite(Role.WRITE);
    bob.set("gate");
    ann.purge();
    ann.purge();

    assertThat(sync(bob, ann)).isTrue();

    for (Device device : List.of(ann, bob)) {
      assertThat(device.fields()).containsExactlyInAnyOrder("draft", "roof", "gate");
      assertThat(await(device.replica.documents(jobs.scopeId()))).hasSize(1);
      assertThat(await(device.replica.erasures().awaitedEditions())).isEmpty();
    }
  }

  @Test
  void erase_concurrentGeneration_erasesEveryGeneration() {
    Device bob = invite(Role.ADMIN);
    bob.purge();
    bob.purge();
    await(ann.replica.erasures().erase(list.scopeId(), jobs, List.of(job)));

    assertThat(sync(bob, ann)).isTrue();

    assertThat(await(ann.replica.documents(jobs.scopeId()))).isEmpty();
    assertThat(await(bob.replica.documents(jobs.scopeId()))).isEmpty();
  }

  /** Ann knows of the removal before the generation arrives. Cat has already replaced the job. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void generation_authorIsRemoved_replacesNothingUntilRoleIsRestored(int purges) {
    Device bob = invite(Role.ADMIN);
    Device cat = invite(Role.WRITE);
    Device phone = invite(Role.WRITE);
    sync(bob, ann);
    for (int i = 0; i < purges; i++) {
      bob.purge();
    }
    sync(bob, cat);
    assertThat(cat.hasReplacedJob()).isTrue();
    sendOnlyListToAnn(bob, phone);

    setRole(bob, Optional.empty());

    assertThat(sync(cat, ann)).isTrue();
    cat.restart();
    for (Device device : List.of(ann, cat)) {
      assertThat(device.hasReplacedJob()).isFalse();
      assertThat(device.fields()).containsExactlyInAnyOrder("draft", "roof");
    }

    cat.set("gate");
    setRole(bob, Optional.of(Role.ADMIN));

    assertThat(sync(cat, ann)).isTrue();
    for (Device device : List.of(ann, cat)) {
      assertThat(device.hasReplacedJob()).isTrue();
      assertThat(device.fields()).containsExactlyInAnyOrder("draft", "roof", "gate");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void discard_generationExistsNowhereElse_receivesFormerDocument(int purges) {
    Device bob = invite(Role.ADMIN);
    for (int i = 0; i < purges; i++) {
      bob.purge();
    }

    await(bob.replica.discard(jobs.scopeId()));
    await(bob.replica.join(jobs));

    assertThat(sync(bob, ann)).isTrue();
    assertThat(bob.fields()).containsExactlyInAnyOrder("draft", "roof");
    ann.set("gate");
    bob.restart();
    assertThat(sync(bob, ann)).isTrue();
    assertThat(bob.fields()).containsExactlyInAnyOrder("draft", "roof", "gate");
  }

  @Test
  void discard_formerDocumentArrivesBeforeGeneration_doesNotRebaseEditTwice() {
    Device bob = invite(Role.WRITE);
    Device cat = invite(Role.WRITE);
    sync(bob, ann);
    bob.increment();
    sync(bob, cat);
    ann.purge();
    sync(bob, ann);
    Optional<Value> expected = ann.value();
    assertThat(ann.fields()).contains("count");

    await(bob.replica.discard(jobs.scopeId()));
    await(bob.replica.join(jobs));
    sync(bob, cat);
    assertThat(bob.hasReplacedJob()).isFalse();

    assertThat(sync(bob, ann)).isTrue();
    assertThat(bob.hasReplacedJob()).isTrue();
    assertThat(bob.value()).isEqualTo(expected);
  }

  @Test
  void start_earlierReleaseHasDiscardedGeneration_receivesFormerDocument() {
    Device bob = invite(Role.ADMIN);
    bob.purge();
    await(bob.replica.discard(jobs.scopeId()));
    await(bob.replica.join(jobs));
    Tombstones tombstones = new Tombstones(bob.store);
    IndexRow row = tombstones.put(job.documentId(), Optional.of(Tombstones.Tombstone.REPLACED));
    bob.store.commit(new Batch(List.of(), List.of(), List.of(row), List.of()));
    assertThat(bob.hasReplacedJob()).isTrue();

    bob.restart();

    assertThat(sync(bob, ann)).isTrue();
    assertThat(bob.fields()).containsExactlyInAnyOrder("draft", "roof");
  }

  @Test
  void generation_deviceMayNoLongerWrite_retainsEditsUntilRoleIsRestored() {
    Device bob = invite(Role.WRITE);
    bob.set("report");
    setRole(bob, Optional.of(Role.READ));
    ann.purge();

    sync(bob, ann);

    assertThat(bob.fields()).contains("report");
    assertThat(await(await(bob.replica.internal().members(members.database())).ownUncounted()))
        .containsEntry(jobs.scopeId(), List.of(job.documentId()));

    setRole(bob, Optional.of(Role.WRITE));

    assertThat(sync(bob, ann)).isTrue();
    assertThat(bob.hasReplacedJob()).isTrue();
    assertThat(ann.fields()).containsExactlyInAnyOrder("draft", "roof", "report");
  }
}
