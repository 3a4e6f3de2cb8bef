package dev.pleach.replica;

import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Policy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A scope that this replica takes part in.
 *
 * @param secret what its members share
 * @param policy who may write
 */
public record ScopeMembership(ScopeSecret secret, Policy policy) {
  private static final String POLICY = "policy";
  private static final String DATABASE = "database";
  private static final String MEMBERS = "members";
  private static final String MEMBER_LOG = "member log";

  /** Root type of the member log's document: it is merged by nobody but {@code MemberLog}. */
  private static final int LOG_TYPE = 16;

  /** Root type of an erasure list. */
  private static final int ERASURES_TYPE = 17;

  private static final Digest ERASURES =
      Digest.sha256("pleach erasures 1".getBytes(StandardCharsets.US_ASCII));

  /** Returns a membership whose holders may all read and write. */
  public static ScopeMembership open(ScopeSecret secret) {
    return new ScopeMembership(secret, Policy.open());
  }

  /** Returns the membership in a scope of a closed database: its member log says who may what. */
  public static ScopeMembership closed(ScopeSecret secret, DatabaseId database) {
    return new ScopeMembership(secret, new Closed(database, false));
  }

  /** Returns the membership in the scope of a closed database's member log. */
  public static ScopeMembership memberLog(DatabaseId database) {
    return new ScopeMembership(
        database.scopeSecret("\0" + MEMBERS), new Closed(database, true)); // no collection's name
  }

  /**
   * Returns the membership with the policy of these canonical bytes, or empty if this release does
   * not know it.
   */
  public static Optional<ScopeMembership> of(ScopeSecret secret, byte[] policy) {
    if (Arrays.equals(policy, Policy.open().canonicalBytes())) {
      return Optional.of(open(secret));
    }
    return DagCbor.decode(policy, policy.length + 1)
        .value()
        .filter(Value.MapValue.class::isInstance)
        .map(value -> ((Value.MapValue) value).entries().get(DATABASE))
        .filter(Value.ByteString.class::isInstance)
        .map(id -> ((Value.ByteString) id).bytes())
        .filter(id -> id.length == 32)
        .map(DatabaseId::of)
        .flatMap(
            database ->
                List.of(new Closed(database, true), new Closed(database, false)).stream()
                    .filter(known -> Arrays.equals(known.canonicalBytes(), policy))
                    .findFirst())
        .map(known -> new ScopeMembership(secret, known));
  }

  private record Closed(DatabaseId database, boolean isLog) implements Policy {
    @Override
    public byte[] canonicalBytes() {
      return DagCbor.encode(
          Value.of(
              Map.of(
                  POLICY,
                  Value.of(isLog ? MEMBER_LOG : MEMBERS),
                  DATABASE,
                  Value.of(database.bytes()))));
    }

    @Override
    public boolean mayWrite(AuthorId author, List<Cid> authority) {
      throw new UnsupportedOperationException("the member log says so, and stands in the store");
    }
  }

  /** Returns the closed database that the scope belongs to, if it is one's. */
  public Optional<DatabaseId> closedDatabase() {
    return policy instanceof Closed closed ? Optional.of(closed.database()) : Optional.empty();
  }

  /** Returns true if this is the scope of a member log. */
  public boolean isMemberLog() {
    return policy instanceof Closed closed && closed.isLog();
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
   * Returns the name of the document with this key, a map: the same at everybody who has the
   * secret.
   *
   * @param key any text; {@code pleach-docdb} names the document whose {@code _id} it is so
   */
  public DocumentName document(String key) {
    return document(ContainerType.MAP, Value.of(key));
  }

  /** As above, for a root of any type and a key of any value. */
  public DocumentName document(ContainerType root, Value key) {
    return new DocumentName(scopeId(), root.number(), secret.idHash(DagCbor.encode(key)));
  }

  /** Returns the id of the scope. */
  public ScopeId scopeId() {
    return secret.scopeId(policy.canonicalBytes());
  }
}
