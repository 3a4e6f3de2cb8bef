package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A simulated device with its own copy of a member log. Devices sync by copying each other's
 * entries.
 */
final class TestDevice {
  static final long NOW = 1_800_000_000_000L;

  private static final DocumentId DOCUMENT = DocumentId.of(digest("members"));

  /**
   * Keys are cached, because creating a key costs as much as signing and tests request the same
   * keys repeatedly.
   */
  private static final Map<String, SigningKey> KEYS = new ConcurrentHashMap<>();

  final String name;
  final SigningKey peerKey;
  final AuthorId author;
  final MemberLog log;
  final Keyring keys;
  final MemberEntries entries;
  final Random random;

  private final Map<Cid, Block> blocks = new LinkedHashMap<>();

  private TestDevice(String name, String peer, DatabaseId database) {
    this.name = name;
    this.random = new Random(name.hashCode());
    this.peerKey = key("peer " + peer);
    this.author = AuthorId.of(key("author " + name).publicKey());
    this.log = new MemberLog(database);
    this.keys = new Keyring(peerKey);
    this.entries = new MemberEntries(database, peerKey, author, keys, random::nextBytes);
  }

  /** Creates a database and returns the device of its first owner. */
  static TestDevice founder(String name) {
    return founder(name, false);
  }

  static TestDevice founder(String name, boolean hasKeyPerCollection) {
    SigningKey peerKey = key("peer " + name);
    AuthorId author = AuthorId.of(key("author " + name).publicKey());
    Founding genesis =
        Founding.create(
            peerKey,
            author,
            name,
            hasKeyPerCollection,
            Optional.empty(),
            false,
            new Random(name.hashCode())::nextBytes);
    TestDevice device = new TestDevice(name, name, genesis.database());
    device.write(genesis.entry());
    return device;
  }

  static SigningKey key(String name) {
    return KEYS.computeIfAbsent(name, word -> SigningKey.ofSeed(digest(word)));
  }

  static byte[] digest(String word) {
    return Digest.sha256(word.getBytes(StandardCharsets.UTF_8)).bytes();
  }

  static ScopeId scope(String name) {
    return ScopeId.of(digest("scope " + name));
  }

  /** Returns a new device that has a copy of this device's log but is not a member yet. */
  TestDevice newNonMember(String other) {
    TestDevice device = new TestDevice(other, other, log.database());
    device.receiveFrom(this);
    return device;
  }

  /**
   * Returns the same device after a restore from a backup. The restored device signs with a new
   * author key.
   */
  TestDevice restored() {
    TestDevice device = new TestDevice(name + " restored", name, log.database());
    device.receiveFrom(this);
    return device;
  }

  /** Returns the device of a peer with another author key, and with this device's log. */
  TestDevice newAuthorOf(String peer, String authorName) {
    TestDevice device = new TestDevice(authorName, peer, log.database());
    device.receiveFrom(this);
    return device;
  }

  /** Invites a new member, lets a device with the same name join, and receives the join entry. */
  TestDevice invite(String other, Role role, ScopeId... scopes) {
    write(
        entries.invite(
            state(), role, Set.of(scopes), OptionalLong.empty(), other, digest("invite " + other)));
    return join(other, "invite " + other);
  }

  /** Lets a new device join with an invite that is in the log. */
  TestDevice join(String other, String inviteSeed) {
    TestDevice device = newNonMember(other);
    device.write(device.entries.join(device.log, digest(inviteSeed), other));
    receiveFrom(device);
    return device;
  }

  TestDevice inviteOwnDevice(String other) {
    write(entries.inviteOwnDevice(state(), OptionalLong.empty(), digest("invite " + other)));
    return join(other, "invite " + other);
  }

  Block decide(TestDevice member, Optional<Role> role, ScopeId... scopes) {
    return write(
        entries.decide(state(), member.member().id(), role, Set.of(scopes), Map.of()).get(0));
  }

  Block removeMember(TestDevice member) {
    return decide(member, Optional.empty());
  }

  MemberState state() {
    return log.now();
  }

  Member member() {
    return state().member(peerKey.publicKey()).orElseThrow();
  }

  Optional<Role> role(TestDevice other) {
    return state().role(other.author);
  }

  /** Writes an entry on the current local heads. */
  Block write(byte[] entry) {
    return write(log.heads(), entry);
  }

  /** Writes an entry on the given heads, which may be older than the current heads. */
  Block write(List<Cid> heads, byte[] entry) {
    Block block = block(heads, entry);
    assertThat(log.refusal(block)).isEmpty();
    add(block);
    return block;
  }

  /** Writes an entry that also links to this author's previous entry, as the engine does. */
  Block writeInChain(byte[] entry) {
    Optional<Block> back =
        blocks.values().stream()
            .filter(one -> one.author().equals(author))
            .reduce((first, second) -> second);
    Block block = block(back, log.heads(), entry);
    assertThat(log.refusal(block)).isEmpty();
    add(block);
    return block;
  }

  Block block(List<Cid> heads, byte[] entry) {
    return block(Optional.empty(), heads, entry);
  }

  private Block block(Optional<Block> back, List<Cid> heads, byte[] entry) {
    List<Block> parents = heads.stream().map(blocks::get).toList();
    return Block.append(author, DOCUMENT, back, parents, Block.TYPE_MEMBERS, 1, entry);
  }

  private void add(Block block) {
    log.add(block);
    blocks.put(block.cid(), block);
    keys.read(log);
  }

  List<Block> blocks() {
    return new ArrayList<>(blocks.values());
  }

  /** Receives and validates the entries of another device. */
  void receiveFrom(TestDevice other) {
    for (Block block : other.blocks()) {
      if (!log.contains(block.cid())) {
        assertThat(log.refusal(block)).isEmpty();
        add(block);
      }
    }
  }

  void syncWith(TestDevice... others) {
    for (TestDevice other : others) {
      receiveFrom(other);
    }
    for (TestDevice other : others) {
      other.receiveFrom(this);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
