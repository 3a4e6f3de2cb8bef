package dev.pleach.replica.internal.feature.attachment.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.InstrumentedDevice;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.AttachmentQuota;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage.MessageType;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends the requests that an unmodified member never sends. */
class AttachmentHostTest {
  private static final Duration SYNC_TIME = Duration.ofSeconds(20);
  private static final int QUOTA_BYTES = 2_000;
  private static final Digest ID = Digest.sha256(new byte[1]);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Random random = new Random(1);
  private final Replica owner = device();
  private final MembersHandle members =
      scheduler.await(owner.internal().createPrivateDatabase("ann"));
  private final ScopeId log = ScopeMembership.memberLog(members.database()).scopeId();
  private final Replica host = invite(Role.RELAY);
  private long usedBytes;

  private final class FixedQuota implements AttachmentQuota {
    @Override
    public boolean admitsAttachment(long bytes) {
      return usedBytes + bytes <= QUOTA_BYTES;
    }

    @Override
    public void setAttachmentBytes(long bytes) {
      usedBytes = bytes;
    }

    @Override
    public void setReleasableBytes(long bytes) {}

    @Override
    public boolean admits(List<Block> blocks) {
      return true;
    }

    @Override
    public void added(List<Block> blocks) {}

    @Override
    public void removed(List<Block> blocks) {}
  }

  @BeforeEach
  void startHosting() {
    scheduler.await(host.internal().limit(scope -> Optional.of(new FixedQuota())));
  }

  @Test
  void release_needsACurrentAdminWithTheSameDocuments() throws Exception {
    Replica writer = invite(Role.WRITE);
    Replica removed = invite(Role.ADMIN);
    Cid member = scheduler.await(members.state()).member(peerOf(removed).key()).orElseThrow().id();
    scheduler.await(members.decide(member, Optional.empty(), Set.of()));
    assertThat(send(writer, store(writer, 100, 100))).isEqualTo(MessageType.DONE);
    HostingMessage release =
        HostingMessage.request(
            MessageType.RELEASE,
            0,
            Digest.sha256(engineOf(host).statistics().digest(log).bytes()),
            List.of(ID));

    for (Replica sender : List.of(writer, removed, device())) {
      assertThat(send(sender, release)).isEqualTo(MessageType.DENIED);
    }
    assertThat(send(owner, HostingMessage.request(MessageType.RELEASE, 0, ID, List.of(ID))))
        .isEqualTo(MessageType.RETRY);
    assertThat(usedBytes).isPositive();

    assertThat(send(owner, release)).isEqualTo(MessageType.DONE);
    assertThat(usedBytes).isZero();
  }

  @Test
  void store_invalidRequest_storesNothing() throws Exception {
    Replica reader = invite(Role.READ);
    HostingMessage chunkOfReader = store(reader, 100, 100);

    assertThat(send(reader, chunkOfReader)).isEqualTo(MessageType.DENIED);
    assertThat(send(owner, chunkOfReader)).isEqualTo(MessageType.FAILED);
    assertThat(send(owner, store(owner, QUOTA_BYTES, 1))).isEqualTo(MessageType.NO_SPACE);
    assertThat(send(owner, store(owner, 1, Long.MAX_VALUE))).isEqualTo(MessageType.DENIED);
    assertThat(send(owner, store(owner, 1, -1))).isEqualTo(MessageType.DENIED);
    assertThat(send(owner, new HostingMessage(MessageType.STORE, 1, List.of())))
        .isEqualTo(MessageType.DENIED);
    assertThat(usedBytes).isZero();
  }

  private HostingMessage store(Replica source, int bytes, long declaredBytes) {
    return HostingMessage.request(
        MessageType.STORE,
        declaredBytes,
        ID,
        scheduler.await(source.internal().chunks().put(List.of(new byte[bytes]))));
  }

  private MessageType send(Replica sender, HostingMessage request)
      throws ReflectiveOperationException {
    connect(sender, host);
    Engine engine = engineOf(sender);
    var requests =
        new HostingRequests(
            sender.scheduler(), engine.network().links(), engine.network().notices());
    engine.events().addObserver(requests);
    return scheduler.await(requests.send(peerOf(host), log, request)).type();
  }

  private static Engine engineOf(Replica replica) throws ReflectiveOperationException {
    Field field = Replica.class.getDeclaredField("engine");
    field.setAccessible(true);
    return (Engine) field.get(replica);
  }

  private PeerId peerOf(Replica replica) {
    return scheduler.await(replica.status()).peer();
  }

  private Replica device() {
    return new InstrumentedDevice(scheduler, network, random.nextLong()).replica;
  }

  private void connect(Replica from, Replica to) {
    scheduler.await(from.connect(to.listenAddresses().get(0)));
    scheduler.advance(SYNC_TIME);
  }

  private Replica invite(Role role) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    scheduler.await(
        members.write(
            (entries, now) ->
                List.of(
                    entries.invite(
                        now, role, Set.of(), OptionalLong.empty(), role.word(), secret))));
    Replica device = device();
    scheduler.await(
        scheduler.await(device.internal().members(members.database())).accept(secret, ""));
    connect(device, owner);
    return device;
  }
}
