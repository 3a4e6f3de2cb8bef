package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.replica.Erasures;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps between the {@code _id} of a document and its document id on the wire, which is a keyed hash
 * of the {@code _id}.
 *
 * <p>The hash cannot be inverted, so the reverse mapping tests whether a candidate value has the
 * right hash. Any writer can overwrite the {@code _id} field, so the current value of the field is
 * not trusted. The true {@code _id} is the one value ever written to the field whose hash matches
 * the document id. After an erasure, the {@code _id} maps to a new document name, and the documents
 * under all other names are not visible. Thread-safe.
 */
public final class DocumentIdMapper {
  private static final Path ID_PATH = Path.of(Document.ID);
  private static final Set<ContainerRef> ID_CONTAINERS =
      Set.of(
          ContainerRef.ROOT.child(Document.ID, ContainerType.REGISTER),
          ContainerRef.ROOT.child(Document.ID, ContainerType.NUMBER));

  private final ScopeSecret secret;
  private final ScopeId scope;
  private final Erasures erasures;

  /**
   * The most recent result. An update needs the same name for its lookup, its edit and its views.
   */
  private volatile @Nullable CachedName lastName;

  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals.
  private record CachedName(byte[] encodedId, DocumentName name) {}

  public DocumentIdMapper(ScopeSecret secret, ScopeId scope, Erasures erasures) {
    this.erasures = erasures;
    this.secret = secret;
    this.scope = scope;
  }

  /** Returns the name under which the document is currently stored. */
  public DocumentName currentName(Value id) {
    return resolve(originalName(id));
  }

  /** Returns the original name of the document that contains the schema version. */
  public DocumentName schemaVersionName() {
    return originalName(Value.NULL);
  }

  public DocumentName resolve(DocumentName originalName) {
    return erasures.current(originalName);
  }

  /**
   * Returns the original name of the document, before any erasure. Edits use this name, and the
   * engine resolves it to the current name.
   */
  public DocumentName originalName(Value id) {
    byte[] encodedId = DagCbor.encode(id);
    CachedName cached = lastName;
    if (cached == null || !Arrays.equals(cached.encodedId(), encodedId)) {
      cached =
          new CachedName(
              encodedId,
              new DocumentName(scope, ContainerType.MAP.number(), secret.idHash(encodedId)));
      lastName = cached;
    }
    return cached.name();
  }

  /** Finds the {@code _id} in the merged state, including its conflicts. */
  public Optional<Value> findIdInState(DocumentId document, DocumentSnapshot state) {
    Optional<Value> visibleId = state.get(ID_PATH);
    return visibleId.isPresent() && isIdOf(document, visibleId.get())
        ? visibleId
        : find(document, state.conflicts(ID_PATH).stream());
  }

  /** Returns the document of a state, or empty if the state has no document or no valid id. */
  public Optional<Document> document(DocumentName originalName, DocumentSnapshot state) {
    return state.exists()
        ? findIdInState(resolve(originalName).documentId(), state).map(id -> materialize(id, state))
        : Optional.empty();
  }

  /**
   * Returns the former {@code _id} of an erased document, whose {@code _id} now maps to another
   * document name.
   */
  public static Optional<Value> idOfErased(DocumentSnapshot state) {
    return state.get(ID_PATH).filter(DocumentIds::isValid);
  }

  /** Finds the {@code _id} among all values that were ever written to the field. */
  public Optional<Value> findIdInHistory(DocumentId document, Collection<Block> blocks) {
    return find(document, writtenIds(blocks));
  }

  /** Returns the first {@code _id} that was written to an erased document whose state has none. */
  public static Optional<Value> idOfErased(Collection<Block> blocks) {
    return writtenIds(blocks).filter(DocumentIds::isValid).findFirst();
  }

  private static Stream<Value> writtenIds(Collection<Block> blocks) {
    return blocks.stream()
        .flatMap(block -> Payload.of(block).ops().stream())
        .filter(DocumentIdMapper::setsId)
        .map(op -> op.values().get(0));
  }

  private static boolean setsId(Op op) {
    return op.kind() == OpKind.SET && ID_CONTAINERS.contains(op.container());
  }

  private Optional<Value> find(DocumentId document, Stream<Value> candidates) {
    return candidates.filter(id -> isIdOf(document, id)).findFirst();
  }

  private boolean isIdOf(DocumentId document, Value id) {
    return DocumentIds.isValid(id) && currentName(id).documentId().equals(document);
  }

  /** Returns the document that the application sees: the merged state with its true {@code _id}. */
  public static Document materialize(Value id, DocumentSnapshot state) {
    Document merged = ApiBridge.mergedDocument((Value.MapValue) state.toValue());
    return merged.id().equals(Optional.of(id)) ? merged : merged.with(Document.ID, id);
  }
}
