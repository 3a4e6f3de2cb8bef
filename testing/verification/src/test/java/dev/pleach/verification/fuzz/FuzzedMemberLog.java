package dev.pleach.verification.fuzz;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Founding;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;

/**
 * Fuzzes the member log with arbitrary entries from the owner. An entry must either be rejected, or
 * leave the log with an owner and a usable key.
 */
final class FuzzedMemberLog {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);
  private static final AuthorId OWNER = AuthorId.of(KEY.publicKey());

  private final MemberLog log;
  private final Keyring keys = new Keyring(KEY);
  private final MemberEntries entries;
  private Block head;

  private FuzzedMemberLog() {
    Random random = new Random(1);
    Founding genesis =
        Founding.create(KEY, OWNER, "owner", false, Optional.empty(), false, random::nextBytes);
    log = new MemberLog(genesis.database());
    entries = new MemberEntries(genesis.database(), KEY, OWNER, keys, random::nextBytes);
    head = block(List.of(), genesis.entry());
    add(head);
    add(block(List.of(head), invite(1)));
  }

  private static Block block(List<Block> parents, byte[] entry) {
    return Block.append(OWNER, DOCUMENT, Optional.empty(), parents, Block.TYPE_MEMBERS, 1, entry);
  }

  private void add(Block block) {
    log.add(block);
    keys.read(log);
    head = block;
  }

  private byte[] invite(int number) {
    byte[] seed = new byte[32];
    seed[0] = (byte) number;
    ScopeId scope = ScopeId.of(seed);
    return entries.invite(log.now(), Role.WRITE, Set.of(scope), OptionalLong.of(1), "guest", seed);
  }

  static void entry(byte[] data) {
    FuzzedMemberLog fuzzed = new FuzzedMemberLog();
    if (data.length > Block.PAYLOAD_BYTES_MAX) {
      return;
    }
    Block block = block(List.of(fuzzed.head), data);
    if (fuzzed.log.refusal(block).isEmpty()) {
      fuzzed.add(block);
      boolean hasOwner =
          fuzzed.log.now().members().stream()
              .anyMatch(member -> member.role().equals(Optional.of(Role.OWNER)));
      if (!hasOwner || fuzzed.log.now().needsKey() && fuzzed.log.now().key().isEmpty()) {
        throw new AssertionError("the log has lost its owner or its key");
      }
    }
  }

  static List<byte[]> entries() {
    FuzzedMemberLog fuzzed = new FuzzedMemberLog();
    MemberEntries entries = fuzzed.entries;
    Cid guest = fuzzed.head.cid();
    Map<ScopeId, List<Cid>> seen = Map.of(ScopeId.of(new byte[32]), List.of(guest));
    return List.of(
        entries.author(),
        fuzzed.invite(2),
        entries.decide(fuzzed.log.now(), guest, Optional.empty(), Set.of(), seen).get(0),
        entries.takeBack(fuzzed.log.now(), guest, seen.keySet()));
  }
}
