package dev.pleach.replica;

import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The secret of a scope and the source of its permissions, which a replica needs to join the scope.
 * Create a membership with {@link #open} or {@link #closed}.
 *
 * @param secret the secret that the members of the scope share
 * @param closedDatabase the private database that the scope belongs to, or empty if the scope is
 *     public
 * @param isMemberLog true if the scope contains the member log of the private database
 */
public record ScopeMembership(
    ScopeSecret secret, Optional<DatabaseId> closedDatabase, boolean isMemberLog) {
  private static final int ID_BYTES = 32;
  private static final String POLICY = "policy";
  private static final String DATABASE = "database";
  private static final String MEMBERS = "members";
  private static final String MEMBER_LOG = "member log";

  /** The root type of the member log's document, which only {@code MemberLog} merges. */
  private static final int LOG_TYPE = 16;

  /** The root type of an erasure list. */
  private static final int ERASURES_TYPE = 17;

  private static final Digest ERASURES =
      Digest.sha256("pleach erasures 1".getBytes(StandardCharsets.US_ASCII));

  private static final byte[] OPEN_POLICY =
      DagCbor.encode(Value.of(Map.of(POLICY, Value.of("open"))));
  private static final byte[] MEMBER_LOG_POLICY = encodeWithZeroId(MEMBER_LOG);
  private static final byte[] MEMBERS_POLICY = encodeWithZeroId(MEMBERS);

  /** Rejects a member log without a database. */
  public ScopeMembership {
    if (isMemberLog && closedDatabase.isEmpty()) {
      throw new IllegalArgumentException(
          "a member log belongs to a private database; use ScopeMembership.memberLog(database)");
    }
  }

  private static byte[] encodeWithZeroId(String kind) {
    return DagCbor.encode(
        Value.of(Map.of(POLICY, Value.of(kind), DATABASE, Value.of(new byte[ID_BYTES]))));
  }

  /**
   * Returns the membership in a public scope, in which everyone who has the secret may read and
   * write.
   */
  public static ScopeMembership open(ScopeSecret secret) {
    return new ScopeMembership(secret, Optional.empty(), false);
  }

  /**
   * Returns the membership in a scope of a private database. The database's member log defines the
   * permissions.
   */
  public static ScopeMembership closed(ScopeSecret secret, DatabaseId database) {
    return new ScopeMembership(secret, Optional.of(database), false);
  }

  /** Returns the membership in the scope that contains a private database's member log. */
  public static ScopeMembership memberLog(DatabaseId database) {
    // No collection has this name.
    return new ScopeMembership(database.scopeSecret("\0" + MEMBERS), Optional.of(database), true);
  }

  /**
   * Returns the membership for a policy in its canonical encoding, or empty if this release does
   * not know the policy.
   */
  public static Optional<ScopeMembership> of(ScopeSecret secret, byte[] policy) {
    if (Arrays.equals(policy, OPEN_POLICY)) {
      return Optional.of(open(secret));
    }
    if (policy.length < ID_BYTES) {
      return Optional.empty();
    }
    DatabaseId database =
        DatabaseId.of(Arrays.copyOfRange(policy, policy.length - ID_BYTES, policy.length));
    return Stream.of(false, true)
        .map(isMemberLog -> new ScopeMembership(secret, Optional.of(database), isMemberLog))
        .filter(known -> Arrays.equals(known.policy(), policy))
        .findFirst();
  }

  /** Returns the canonical DAG-CBOR encoding of the write policy, which is hashed into the id. */
  public byte[] policy() {
    if (closedDatabase.isEmpty()) {
      return OPEN_POLICY.clone();
    }
    byte[] bytes = (isMemberLog ? MEMBER_LOG_POLICY : MEMBERS_POLICY).clone();
    // DAG-CBOR sorts the longer key last, so the id of the database ends the encoding.
    System.arraycopy(closedDatabase.get().bytes(), 0, bytes, bytes.length - ID_BYTES, ID_BYTES);
    return bytes;
  }

  /** Returns the name of the member log's document in its scope. */
  public DocumentName memberLogName() {
    return new DocumentName(scopeId(), LOG_TYPE, secret.idHash(DagCbor.encode(Value.of(MEMBERS))));
  }

  /** Returns the name of a scope's erasure list ({@link Erasures}). */
  public static DocumentName erasureListName(ScopeId scope) {
    return new DocumentName(scope, ERASURES_TYPE, ERASURES);
  }

  /**
   * Returns the name of the map document with the given key. The name is the same on every device
   * that has the secret.
   *
   * @param key any string; {@code pleach-docdb} derives the name of a document from its {@code _id}
   *     in the same way
   */
  public DocumentName document(String key) {
    return document(ContainerType.MAP, Value.of(key));
  }

  /**
   * Returns the name of the document with the given root type and key. The key may be any value.
   */
  public DocumentName document(ContainerType root, Value key) {
    return new DocumentName(scopeId(), root.number(), secret.idHash(DagCbor.encode(key)));
  }

  /** Returns the id of the scope. */
  public ScopeId scopeId() {
    return secret.scopeId(policy());
  }
}
