package dev.pleach.docdb.internal.diagnosis;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.docdb.Diagnosis.Subject;
import dev.pleach.docdb.Diagnosis.Write;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.DatabaseCollections;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.catalog.PendingRemovals;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.history.MemberNames;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.WriteFinding;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the hashes and keys of one database into the names that users know. The methods block,
 * and must not be called on the engine thread. Not thread-safe.
 */
final class DatabaseSubjects {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseSubjects.class);
  private static final int FINGERPRINT_CHARS = 8;

  private final Replica replica;
  private final EngineInvoker executor;
  private final String label;
  private final Set<AuthorId> localAuthors;
  private final Optional<DatabaseCollections> collections;
  private final Optional<MembersHandle> members;
  private final Optional<MemberState> state;
  private final Map<ScopeId, String> names = new HashMap<>();
  private final Set<ScopeId> scopes = new TreeSet<>();
  private final ScopeId commonScope;

  DatabaseSubjects(
      Replica replica,
      EngineInvoker executor,
      JoinedDatabase database,
      String label,
      Set<AuthorId> localAuthors) {
    this.replica = replica;
    this.executor = executor;
    this.label = label;
    this.localAuthors = localAuthors;
    collections = database.collectionsIfReadable();
    members = database.members();
    commonScope = database.commonScope();
    state = members.map(handle -> executor.await(handle::state));
    collections.ifPresent(
        all ->
            all.states()
                .storedNames()
                .forEach(
                    name -> names.put(all.catalogue().secrets().membership(name).scopeId(), name)));
    names.putAll(executor.await(() -> new PendingRemovals(replica).collectionsOf(database.id())));
    scopes.addAll(database.metadataScopes());
    scopes.addAll(names.keySet());
    scopes.addAll(executor.await(() -> replica.internal().leaves().scopesOf(database.id())));
  }

  /** Returns a name for a database without a local name. The id itself is confidential. */
  static String fingerprint(DatabaseId database) {
    return "#" + JoinedDatabase.commonScopeOf(database).hex().substring(0, FINGERPRINT_CHARS);
  }

  String label() {
    return label;
  }

  Set<ScopeId> scopes() {
    return scopes;
  }

  Optional<String> collectionName(ScopeId scope) {
    return Optional.ofNullable(names.get(scope));
  }

  /** Returns the name of a member's device, or empty if this device knows no name. */
  Optional<String> deviceName(PeerId peer) {
    return deviceName(device -> device.key().equals(peer.key()));
  }

  private Optional<String> deviceName(Predicate<Device> isWanted) {
    Optional<String> found = Optional.empty();
    for (Member member : state.map(MemberState::members).orElse(List.of())) {
      for (Device device : member.devices()) {
        // A device that has signed in again is also listed under its former member.
        if (isWanted.test(device) && (found.isEmpty() || !device.isOut())) {
          found = Optional.of(deviceName(member, device)).filter(name -> !name.isEmpty());
        }
      }
    }
    return found;
  }

  private String deviceName(Member member, Device device) {
    MembersHandle handle = members.orElseThrow();
    String memberName = executor.await(() -> MemberNames.of(handle, member));
    String name = executor.await(() -> handle.nameOf(device)).orElse("");
    if (memberName.isEmpty()) {
      return name;
    }
    return name.isEmpty() || name.equals(memberName) ? memberName : memberName + " (" + name + ")";
  }

  private String authorName(AuthorId author) {
    Optional<String> name = deviceName(device -> device.authors().contains(author));
    if (localAuthors.contains(author)) {
      return name.map(known -> known + " on this device").orElse("this device");
    }
    return name.orElseGet(() -> "author " + author.hex().substring(0, FINGERPRINT_CHARS));
  }

  /** Describes a write to a document, or without an item the writes to a whole scope. */
  Write describe(Reason reason, Subject subject, ScopeId scope, Optional<WriteFinding.Item> item) {
    List<Block> history = item.map(one -> history(one.document())).orElse(List.of());
    Optional<Cid> written = item.flatMap(WriteFinding.Item::block);
    Optional<Block> block =
        written.flatMap(cid -> history.stream().filter(one -> one.cid().equals(cid)).findFirst());
    Optional<Value> id = item.flatMap(one -> findId(scope, one.document(), history));
    boolean isCatalogue =
        collections.filter(all -> all.catalogue().scope().equals(scope)).isPresent();
    boolean isMemberLog = members.isPresent() && scope.equals(commonScope);
    boolean isErasure =
        block
            .filter(
                one ->
                    one.payloadType() == Block.TYPE_ERASURE
                        || one.payloadType() == Block.TYPE_PURGE)
            .isPresent();
    Reason detailed =
        item.flatMap(WriteFinding.Item::missingScope)
            .flatMap(this::collectionName)
            .map(name -> reason.withDetail("A missing part is in the collection '" + name + "'."))
            .orElse(reason);
    return new Write(
        reason.state(),
        reason.code(),
        isErasure
            ? Subject.ERASURE
            : isMemberLog ? Subject.MEMBERS : isCatalogue ? Subject.COLLECTION : subject,
        label,
        isCatalogue ? id.flatMap(CollectionName::fromId) : collectionName(scope),
        id.filter(value -> !isCatalogue && !value.equals(Value.NULL)),
        block.map(one -> authorName(one.author())),
        block.flatMap(one -> timeOf(one, history)),
        detailed.remedy());
  }

  private List<Block> history(DocumentId document) {
    try {
      return executor.await(() -> replica.history(document));
    } catch (CorruptDataException e) {
      LOG.debug("the report cannot name document {}: {}", document, e.getMessage());
      return List.of();
    }
  }

  private Optional<Value> findId(ScopeId scope, DocumentId document, List<Block> history) {
    return collections.flatMap(
        all -> {
          DatabaseSecrets secrets = all.catalogue().secrets();
          return (scope.equals(all.catalogue().scope())
                  ? Optional.of(Catalogue.LISTING)
                  : collectionName(scope))
              .filter(secrets.known()::has)
              .flatMap(
                  name ->
                      new DocumentIdMapper(secrets.documentSecret(name), scope, replica.erasures())
                          .findIdInHistory(document, history));
        });
  }

  /** A block that was written shortly after its parents has no time of its own. */
  private static Optional<Instant> timeOf(Block wanted, List<Block> history) {
    Map<Cid, Long> seconds = new HashMap<>();
    for (Block block : history) {
      long time = Payload.of(block).time().orElse(0);
      for (Cid parent : block.links()) {
        time = Math.max(time, seconds.getOrDefault(parent, 0L));
      }
      seconds.put(block.cid(), time);
    }
    // Only a faulty author writes a time that Instant cannot represent.
    return Optional.ofNullable(seconds.get(wanted.cid()))
        .filter(time -> time > 0 && time <= Instant.MAX.getEpochSecond())
        .map(Instant::ofEpochSecond);
  }
}
