package dev.pleach.simulator;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.internal.ContentKey;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.simulator.internal.hostile.HostileConnection;
import dev.pleach.simulator.internal.runtime.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Simulates a stolen device that runs an attacker's software. The device has the keys of a member
 * and the member log as of some time. The device can write arbitrary blocks that refer to any
 * heads, and push the blocks to any peer.
 */
final class CompromisedDevice {
  private static final Duration PUSH_TIME = Duration.ofSeconds(5);

  private final SimulatedWorld world;
  private final SimulatedKeys keys;
  private final ScopeMembership logScope;
  private final MemberLog log;
  private final Keyring keyring;
  private final MemberEntries entries;

  /** Creates a device from stolen keys and the contents of a disk. */
  CompromisedDevice(
      SimulatedWorld world, DatabaseId database, SimulatedKeys keys, SimulatedDisk disk) {
    this.world = world;
    this.keys = keys;
    this.logScope = ScopeMembership.memberLog(database);
    this.log = new MemberLog(database);
    this.keyring = new Keyring(keys.peerKey());
    this.entries =
        new MemberEntries(
            database, keys.peerKey(), author(), keyring, world.chance("turned")::fill);
    DocumentId document = logScope.memberLogName().documentId();
    disk.blocks().values().stream()
        .map(SignedBlock::block)
        .filter(block -> block.document().equals(document))
        .sorted(Block.TOPOLOGICAL)
        .forEach(log::add);
    keyring.read(log);
  }

  private AuthorId author() {
    return AuthorId.of(keys.authorKey().publicKey());
  }

  MemberLog log() {
    return log;
  }

  /** Returns the content keys that the device can decrypt. */
  Keyring keyring() {
    keyring.read(log);
    return keyring;
  }

  MemberEntries entries() {
    return entries;
  }

  /**
   * Returns an encrypted first block of this author in a document. The block sets one key of the
   * map.
   */
  SignedBlock write(DocumentName document, String key, List<Cid> authority) {
    Payload payload =
        DocumentEditor.on(DocumentCrdt.MAP.empty()).set(Path.of(key), Value.of(true)).finish();
    Block plaintext =
        Block.append(
            author(),
            document.documentId(),
            Optional.empty(),
            List.of(),
            payload.opCount(),
            payload.bytes());
    ContentKey current = keyring.current(log.now()).orElseThrow();
    return SignedBlock.sign(current.seal(plaintext, authority), keys.authorKey());
  }

  /** Returns a member log entry whose parents are the given blocks. */
  SignedBlock logEntry(List<Block> parents, byte[] entry) {
    Block block =
        Block.append(
            author(),
            logScope.memberLogName().documentId(),
            Optional.empty(),
            parents,
            Block.TYPE_MEMBERS,
            1,
            entry);
    return SignedBlock.sign(block, keys.authorKey());
  }

  /** Pushes member log entries to a device. */
  void pushEntries(SimulatedHost to, List<SignedBlock> blocks) {
    push(to, logScope, logScope.memberLogName(), blocks);
  }

  /** Connects to a device, pushes unsolicited blocks of a document, and disconnects. */
  void push(
      SimulatedHost to, ScopeMembership scope, DocumentName document, List<SignedBlock> blocks) {
    EnginePeer.Setting setting = new EnginePeer.Setting(scope, 1, ReplicaOptions.defaults());
    SimulatedTransport transport =
        world.network().transport(keys.peer(), new Incarnation(e -> world.fail("turned", e)));
    transport.start(connection -> push(connection, setting, document, blocks));
    transport.dial(to.address());
    world.runFor(PUSH_TIME);
    transport.close();
    world.runFor(Duration.ofSeconds(1));
  }

  private ConnectionListener push(
      Connection connection,
      EnginePeer.Setting setting,
      DocumentName document,
      List<SignedBlock> blocks) {
    HostileConnection link =
        new HostileConnection(connection, setting, keys, world.chance("pushes"));
    Runnable pushAll = () -> blocks.forEach(block -> link.push(document, block));
    world
        .timeline()
        .after(
            Duration.ZERO,
            () -> {
              link.sendHandshake(1);
              world.timeline().after(Duration.ofSeconds(1), pushAll);
            });
    return link.createListener(true, () -> {}, () -> {});
  }
}
