package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.member.Role;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Encodes and decodes member log entries as block payloads. A payload is a canonical DAG-CBOR list
 * whose first item is the kind of the entry. A payload that does not re-encode to the same bytes is
 * rejected.
 */
final class EntryCodec {
  private static final int GENESIS = 0;
  private static final int INVITE = 1;
  private static final int INVITE_DEVICE = 2;
  private static final int JOIN = 3;
  private static final int AUTHOR = 4;
  private static final int ASSIGN_ROLE = 5;
  private static final int REMOVE_DEVICE = 6;
  private static final int KEY = 7;
  private static final int SCOPE = 8;
  private static final int REVOKE_INVITE = 9;
  private static final int INVITE_DEVICE_REUSABLE = 10;
  private static final int GENESIS_KEY_PER_COLLECTION = 11;
  private static final int LABEL = 12;
  private static final int SHARE = 13;
  private static final int GENESIS_RECOVERABLE = 14;
  private static final int GENESIS_RECOVERABLE_KEY_PER_COLLECTION = 15;
  private static final int RECOVER = 16;
  private static final int JOIN_AGAIN = 17;
  private static final int JOIN_REPLACING = 18;
  private static final int ADD_RECOVERY_KEY = 19;
  private static final int ADD_SIGNED_RECOVERY_KEY = 20;
  private static final int GENESIS_ONE_TIME_KEY = 21;
  private static final int GENESIS_ONE_TIME_KEY_PER_COLLECTION = 22;

  private static final int FORMER_KEY_BYTES =
      ContentKey.ID_BYTES + SivCipher.IV_BYTES + ContentKey.BYTES;

  private EntryCodec() {}

  static Decoded<Entry> decode(byte[] payload) {
    return DagCbor.decode(
        payload,
        Block.PAYLOAD_BYTES_MAX,
        EntryCodec::read,
        (writer, entry) -> write(writer, entry));
  }

  static byte[] encode(Entry entry) {
    return CborWriter.write(512, writer -> write(writer, entry));
  }

  private static Entry read(CborReader in) {
    in.startList();
    int kind = (int) in.int64("kind of entry", 0, GENESIS_ONE_TIME_KEY_PER_COLLECTION);
    Entry entry =
        switch (kind) {
          case GENESIS,
              GENESIS_KEY_PER_COLLECTION,
              GENESIS_RECOVERABLE,
              GENESIS_RECOVERABLE_KEY_PER_COLLECTION,
              GENESIS_ONE_TIME_KEY,
              GENESIS_ONE_TIME_KEY_PER_COLLECTION ->
              readGenesis(in, kind);
          case RECOVER -> readRecovery(in);
          case ADD_RECOVERY_KEY -> new Entry.AddRecoveryKey(recoveryKey(in), Optional.empty());
          case ADD_SIGNED_RECOVERY_KEY ->
              new Entry.AddRecoveryKey(recoveryKey(in), Optional.of(proof(in)));
          case INVITE -> invite(in);
          case INVITE_DEVICE, INVITE_DEVICE_REUSABLE ->
              new Entry.InviteDevice(
                  kind == INVITE_DEVICE_REUSABLE,
                  expiry(in),
                  publicKey(in),
                  point(in),
                  readWrappedKey(in));
          case JOIN, JOIN_AGAIN, JOIN_REPLACING -> {
            List<Cid> replaced = kind == JOIN_REPLACING ? readBlockCids(in) : List.of();
            Cid invite = readBlockCid(in);
            Signature proof = proof(in);
            DeviceCertificate certificate = readCertificate(in);
            yield new Entry.Join(
                kind == JOIN_AGAIN,
                replaced,
                invite,
                proof,
                certificate,
                name(in, certificate.device()),
                readWrappedKey(in));
          }
          case AUTHOR -> new Entry.Author(readCertificate(in));
          case ASSIGN_ROLE ->
              new Entry.AssignRole(readBlockCid(in), roleOrNone(in), scopes(in), cutoff(in));
          case REMOVE_DEVICE -> new Entry.RemoveDevice(publicKey(in), cutoff(in));
          case KEY -> new Entry.Key(readWrappedKey(in), formerKeys(in));
          case SCOPE -> new Entry.Scope(ScopeSecret.of(in.bytesOf("secret", 32)));
          case LABEL ->
              new Entry.Label(scope(in), in.bytes("label", CollectionSecret.ENCRYPTED_BYTES_MAX));
          case SHARE -> new Entry.Share(scope(in), readWrappedKey(in), formerKeys(in));
          default -> new Entry.RevokeInvite(readBlockCid(in), cutoff(in));
        };
    in.endList();
    return entry;
  }

  private static Entry readGenesis(CborReader in, int kind) {
    DeviceCertificate certificate = readCertificate(in);
    boolean hasOneTimeKey = kind >= GENESIS_ONE_TIME_KEY;
    return new Entry.Genesis(
        kind == GENESIS_KEY_PER_COLLECTION
            || kind == GENESIS_RECOVERABLE_KEY_PER_COLLECTION
            || kind == GENESIS_ONE_TIME_KEY_PER_COLLECTION,
        certificate,
        name(in, certificate.device()),
        readWrappedKey(in),
        kind < GENESIS_RECOVERABLE || hasOneTimeKey
            ? Optional.empty()
            : Optional.of(recoveryKey(in)),
        hasOneTimeKey ? Optional.of(publicKey(in)) : Optional.empty());
  }

  private static Entry.RecoveryKey recoveryKey(CborReader in) {
    return new Entry.RecoveryKey(publicKey(in), point(in));
  }

  private static Signature proof(CborReader in) {
    return Signature.of(in.bytesOf("proof", Signature.BYTES));
  }

  private static void writeGenesis(CborWriter out, Entry.Genesis begin) {
    boolean perCollection = begin.hasKeyPerCollection();
    if (begin.recoveryKey().isPresent()) {
      start(out, perCollection ? GENESIS_RECOVERABLE_KEY_PER_COLLECTION : GENESIS_RECOVERABLE, 5);
    } else if (begin.oneTimeKey().isPresent()) {
      start(out, perCollection ? GENESIS_ONE_TIME_KEY_PER_COLLECTION : GENESIS_ONE_TIME_KEY, 4);
    } else {
      start(out, perCollection ? GENESIS_KEY_PER_COLLECTION : GENESIS, 3);
    }
    out.bytes(begin.certificate().bytes())
        .bytes(begin.name().bytes())
        .bytes(begin.wrappedKey().bytes());
    begin.recoveryKey().ifPresent(key -> out.bytes(key.key().bytes()).bytes(key.point()));
    begin.oneTimeKey().ifPresent(key -> out.bytes(key.bytes()));
  }

  private static Entry readRecovery(CborReader in) {
    long generation = in.int64("generation", 1, Integer.MAX_VALUE);
    Optional<Cid> member = Optional.empty();
    if (in.atNull()) {
      in.nil();
    } else {
      member = Optional.of(readBlockCid(in));
    }
    Signature proof = proof(in);
    DeviceCertificate certificate = readCertificate(in);
    return new Entry.Recover(
        generation, member, proof, certificate, name(in, certificate.device()), readWrappedKey(in));
  }

  private static void writeRecovery(CborWriter out, Entry.Recover recovery) {
    start(out, RECOVER, 6).int64(recovery.generation());
    recovery.member().ifPresentOrElse(id -> out.bytes(id.digest().bytes()), out::nil);
    out.bytes(recovery.proof().bytes()).bytes(recovery.certificate().bytes());
    out.bytes(recovery.name().bytes()).bytes(recovery.wrappedKey().bytes());
  }

  private static Entry invite(CborReader in) {
    Role role = role(in);
    SortedSet<ScopeId> scopes = scopes(in);
    OptionalLong expiry = expiry(in);
    PublicKey key = publicKey(in);
    return new Entry.Invite(
        role, scopes, expiry, key, point(in), name(in, key), readWrappedKey(in));
  }

  private static void write(CborWriter out, Entry entry) {
    switch (entry) {
      case Entry.Genesis begin -> writeGenesis(out, begin);
      case Entry.Recover recovery -> writeRecovery(out, recovery);
      case Entry.AddRecoveryKey addition -> {
        boolean isSigned = addition.proof().isPresent();
        start(out, isSigned ? ADD_SIGNED_RECOVERY_KEY : ADD_RECOVERY_KEY, isSigned ? 3 : 2);
        out.bytes(addition.key().key().bytes()).bytes(addition.key().point());
        addition.proof().ifPresent(proof -> out.bytes(proof.bytes()));
      }
      case Entry.Invite invite -> {
        start(out, INVITE, 7).int64(invite.role().ordinal());
        scopes(out, invite.scopes());
        expiry(out, invite.expiresMillis()).bytes(invite.key().bytes()).bytes(invite.point());
        out.bytes(invite.name().bytes()).bytes(invite.wrappedKey().bytes());
      }
      case Entry.InviteDevice invite -> {
        start(out, invite.isReusable() ? INVITE_DEVICE_REUSABLE : INVITE_DEVICE, 4);
        expiry(out, invite.expiresMillis()).bytes(invite.key().bytes()).bytes(invite.point());
        out.bytes(invite.wrappedKey().bytes());
      }
      case Entry.Join join -> {
        if (join.replaced().isEmpty()) {
          start(out, join.isRepeated() ? JOIN_AGAIN : JOIN, 5);
        } else {
          start(out, JOIN_REPLACING, 6).startList(join.replaced().size());
          join.replaced().forEach(one -> out.bytes(one.digest().bytes()));
          out.endList();
        }
        out.bytes(join.invite().digest().bytes()).bytes(join.proof().bytes());
        out.bytes(join.certificate().bytes())
            .bytes(join.name().bytes())
            .bytes(join.wrappedKey().bytes());
      }
      case Entry.Author author -> start(out, AUTHOR, 1).bytes(author.certificate().bytes());
      case Entry.AssignRole decide -> {
        start(out, ASSIGN_ROLE, 4).bytes(decide.member().digest().bytes());
        decide.role().ifPresentOrElse(role -> out.int64(role.ordinal()), out::nil);
        scopes(out, decide.scopes());
        cutoff(out, decide.cutoff());
      }
      case Entry.RemoveDevice removal -> {
        start(out, REMOVE_DEVICE, 2).bytes(removal.device().bytes());
        cutoff(out, removal.cutoff());
      }
      case Entry.Key key -> {
        start(out, KEY, 2).bytes(key.wrappedKey().bytes());
        formerKeys(out, key.formerKeys());
      }
      case Entry.Scope scope -> start(out, SCOPE, 1).bytes(scope.secret().bytes());
      case Entry.RevokeInvite revokeInvite -> {
        start(out, REVOKE_INVITE, 2).bytes(revokeInvite.invite().digest().bytes());
        cutoff(out, revokeInvite.cutoff());
      }
      case Entry.Label label ->
          start(out, LABEL, 2).bytes(label.scope().bytes()).bytes(label.encrypted());
      case Entry.Share share -> {
        start(out, SHARE, 3).bytes(share.scope().bytes()).bytes(share.wrappedKey().bytes());
        formerKeys(out, share.keys());
      }
    }
    out.endList();
  }

  private static CborWriter start(CborWriter out, int kind, int fields) {
    return out.startList(1 + fields).int64(kind);
  }

  private static DeviceCertificate readCertificate(CborReader in) {
    return DeviceCertificate.of(in.bytesOf("device certificate", DeviceCertificate.BYTES));
  }

  private static SealedName name(CborReader in, PublicKey subject) {
    return new SealedName(subject, in.bytes("encrypted name", SealedName.BYTES_MAX));
  }

  private static WrappedKey readWrappedKey(CborReader in) {
    return WrappedKey.of(in.bytes("wrapped key", Block.PAYLOAD_BYTES_MAX));
  }

  private static PublicKey publicKey(CborReader in) {
    return PublicKey.of(in.bytesOf("public key", 32));
  }

  private static byte[] point(CborReader in) {
    return in.bytesOf("X25519 key", AgreementKey.BYTES);
  }

  private static Cid readBlockCid(CborReader in) {
    return Cid.ofBlock(Digest.of(in.bytesOf("digest", 32)));
  }

  private static Role role(CborReader in) {
    return Role.values()[(int) in.int64("role", 0, Role.values().length - 1)];
  }

  private static Optional<Role> roleOrNone(CborReader in) {
    if (in.atNull()) {
      in.nil();
      return Optional.empty();
    }
    return Optional.of(role(in));
  }

  private static OptionalLong expiry(CborReader in) {
    if (in.atNull()) {
      in.nil();
      return OptionalLong.empty();
    }
    return OptionalLong.of(in.int64("expiry", 0, Long.MAX_VALUE));
  }

  private static CborWriter expiry(CborWriter out, OptionalLong millis) {
    return millis.isPresent() ? out.int64(millis.getAsLong()) : out.nil();
  }

  private static ScopeId scope(CborReader in) {
    return ScopeId.of(in.bytesOf("scope", 32));
  }

  private static List<Cid> readBlockCids(CborReader in) {
    List<Cid> found = new ArrayList<>();
    in.startList();
    while (!in.atEnd()) {
      found.add(readBlockCid(in));
    }
    in.endList();
    return List.copyOf(found);
  }

  private static SortedSet<ScopeId> scopes(CborReader in) {
    SortedSet<ScopeId> scopes = new TreeSet<>();
    in.startList();
    while (!in.atEnd()) {
      scopes.add(scope(in));
    }
    in.endList();
    return scopes;
  }

  private static void scopes(CborWriter out, SortedSet<ScopeId> scopes) {
    out.startList(scopes.size());
    scopes.forEach(scope -> out.bytes(scope.bytes()));
    out.endList();
  }

  static RevocationCutoff cutoff(CborReader in) {
    List<byte[]> rows = new ArrayList<>();
    in.startList();
    while (!in.atEnd()) {
      rows.add(in.bytes("seen blocks", Block.PAYLOAD_BYTES_MAX));
    }
    in.endList();
    return RevocationCutoff.of(rows);
  }

  static void cutoff(CborWriter out, RevocationCutoff cutoff) {
    out.startList(cutoff.rows().size());
    cutoff.rows().forEach(out::bytes);
    out.endList();
  }

  private static List<Entry.FormerKey> formerKeys(CborReader in) {
    byte[] bytes = in.bytes("former keys", Block.PAYLOAD_BYTES_MAX);
    if (bytes.length % FORMER_KEY_BYTES != 0) {
      throw new MalformedException("former keys of " + bytes.length + " bytes");
    }
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    List<Entry.FormerKey> formerKeys = new ArrayList<>();
    while (rest.hasRemaining()) {
      int id = rest.getInt();
      byte[] encrypted = new byte[FORMER_KEY_BYTES - ContentKey.ID_BYTES];
      rest.get(encrypted);
      formerKeys.add(new Entry.FormerKey(id, encrypted));
    }
    return List.copyOf(formerKeys);
  }

  private static void formerKeys(CborWriter out, List<Entry.FormerKey> keys) {
    ByteBuffer bytes = ByteBuffer.allocate(keys.size() * FORMER_KEY_BYTES);
    keys.forEach(key -> bytes.putInt(key.id()).put(key.encrypted()));
    out.bytes(bytes.array());
  }
}
