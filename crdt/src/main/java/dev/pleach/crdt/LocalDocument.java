package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One replica of one JSON-like document, in memory and without I/O or threads. Replicas edit
 * independently, and exchange signed updates as byte arrays. Replicas that have applied the same
 * updates have the same content, whatever the order.
 *
 * <p>Each instance signs with a new random key, unless {@link #signWith} sets a key. Updates are
 * not encrypted, and the updates of any author are accepted. Not thread-safe.
 */
public final class LocalDocument {
  /** The maximum total size of the blocks that wait for earlier updates, in bytes. */
  public static final int PENDING_BYTES_MAX = 64 << 20;

  private static final int ID_CHARS_MAX = 1_024;
  private static final int SEED_BYTES = 32;
  private static final int NONCE_BYTES = 8;
  private static final ScopeSecret NO_DATABASE = ScopeSecret.of(new byte[32]);
  private static final Value PUBLIC_POLICY = Value.of(Map.of("policy", Value.of("open")));

  private final DocumentName name;
  private final Consumer<byte[]> random;

  /**
   * The early updates, by a block that they wait for. Updates are merged as a whole, because their
   * last signatures authenticate their earlier blocks.
   */
  private final Map<Cid, Set<List<SignedBlock>>> pending = new HashMap<>();

  private long pendingBytes;
  private BlockGraph graph = new BlockGraph();
  private EventGraph<Payload> events = new EventGraph<>();
  private DocumentState state = DocumentCrdt.MAP.empty();
  private SigningKey key;

  /**
   * True while another replica with the same key could write the same block, which would count only
   * once.
   */
  private boolean needsNonce;

  /** True once another replica has written with this key. Each block then needs a nonce. */
  private boolean isKeyShared;

  private boolean isEditing;

  /**
   * The id of a replica that {@code create} has returned. The id is written only when the replica
   * needs a first block.
   */
  private Optional<Value> createdId = Optional.empty();

  private LocalDocument(DocumentName name, Consumer<byte[]> random) {
    this.name = name;
    this.random = random;
    this.key = SigningKey.ofSeed(randomBytes(random, SEED_BYTES));
  }

  private static byte[] randomBytes(Consumer<byte[]> random, int count) {
    byte[] bytes = new byte[count];
    random.accept(bytes);
    return bytes;
  }

  /**
   * Creates a document that belongs to no database. Documents with the same id are replicas of each
   * other.
   *
   * @param id the value of the field {@code _id}
   * @param random fills an array with random bytes, such as {@code new SecureRandom()::nextBytes}
   */
  public static LocalDocument create(String id, Consumer<byte[]> random) {
    return create(NO_DATABASE, id, random);
  }

  /**
   * Creates a document that {@code Collection.importDocument} accepts in a collection of a
   * database.
   *
   * @throws IllegalArgumentException if the database is private, or the id does not have 1 to 1,024
   *     characters
   */
  public static LocalDocument create(
      DatabaseId database, String collection, String id, Consumer<byte[]> random) {
    if (database.isPrivate()) {
      throw new IllegalArgumentException(
          "a LocalDocument cannot encrypt its edits for a private database: use a public database, or write through a Collection");
    }
    if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
      throw new IllegalArgumentException(
          "an id must have 1 to " + ID_CHARS_MAX + " characters, got " + id.length());
    }
    return create(database.scopeSecret(collection), id, random);
  }

  private static LocalDocument create(ScopeSecret scope, String id, Consumer<byte[]> random) {
    DocumentName name =
        new DocumentName(
            scope.scopeId(DagCbor.encode(PUBLIC_POLICY)),
            ContainerType.MAP.number(),
            scope.idHash(DagCbor.encode(Value.of(id))));
    LocalDocument document = new LocalDocument(name, random);
    document.createdId = Optional.of(Value.of(id));
    return document;
  }

  /** The block is passive, because creating a replica must not bring back a cleared document. */
  private void writeIdIfEmpty() {
    if (events.size() == 0) {
      commit(
          DocumentEditor.on(state)
              .useCurrentRules()
              .passive()
              .set(Path.of("_id"), createdId.orElseThrow()));
    }
  }

  /**
   * Verifies and loads the result of {@link #save}.
   *
   * @throws IllegalArgumentException if the bytes are corrupt, or are not a whole document
   */
  public static LocalDocument load(byte[] saved, Consumer<byte[]> random) {
    DocumentUpdates updates = UpdateValidator.decode(saved);
    return Optional.of(updates.name())
        .filter(
            name -> !updates.blocks().isEmpty() && name.rootType() == ContainerType.MAP.number())
        .map(name -> new LocalDocument(name, random))
        .filter(document -> document.receive(updates.blocks()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the bytes are not a whole document: load the result of save(), and apply later updates to it"));
  }

  /**
   * Signs the following edits with the given key, and returns this document. Each author adds 68
   * bytes to a version, so set a key if a document is loaded and edited many times.
   */
  public LocalDocument signWith(SigningKey authorKey) {
    requireNotEditing();
    key = authorKey;
    needsNonce = true;
    return this;
  }

  /** Returns an immutable snapshot of the merged content. */
  public DocumentSnapshot read() {
    if (events.size() == 0) {
      LocalDocument preview = new LocalDocument(name, bytes -> {});
      preview.createdId = createdId;
      preview.writeIdIfEmpty();
      return preview.read();
    }
    return state.snapshot();
  }

  /**
   * Makes one edit. If the function throws, the document is unchanged.
   *
   * @param change must call no method of this document except {@link #read}
   * @throws EditException if the edit is not possible
   */
  public void edit(Consumer<DocumentEditor> change) {
    requireNotEditing();
    int blocksBefore = events.size();
    boolean neededNonce = needsNonce;
    isEditing = true;
    try {
      writeIdIfEmpty();
      DocumentEditor editor = DocumentEditor.on(state, this::commit).useCurrentRules();
      change.accept(editor);
      if (!editor.isEmpty()) {
        commit(editor);
      }
    } catch (RuntimeException | Error e) {
      needsNonce = neededNonce;
      truncate(blocksBefore);
      throw e;
    } finally {
      isEditing = false;
    }
  }

  private void commit(DocumentEditor editor) {
    Payload payload =
        needsNonce || isKeyShared
            ? editor.finish(randomBytes(random, NONCE_BYTES))
            : editor.finish();
    needsNonce &= payload.opCount() == editor.opCount();
    // The positions in the ops refer to all heads, so empty blocks first join the surplus heads.
    while (graph.heads().size() > Block.LINKS_MAX) {
      append(graph.heads().subList(0, Block.LINKS_MAX), Payload.EMPTY);
    }
    append(graph.heads(), payload);
  }

  private void append(List<Block> parents, Payload payload) {
    AuthorId author = AuthorId.of(key.publicKey());
    merge(
        List.of(
            SignedBlock.sign(
                Block.append(
                    author,
                    name.documentId(),
                    graph.lastOf(author),
                    parents,
                    payload.opCount(),
                    payload.bytes()),
                key)));
  }

  /** Removes the blocks of a long edit that has failed. */
  private void truncate(int blocks) {
    if (events.size() > blocks) {
      List<SignedBlock> retained = graph.all().subList(0, blocks);
      graph = new BlockGraph();
      events = new EventGraph<>();
      state = DocumentCrdt.MAP.empty();
      merge(retained);
    }
  }

  /**
   * Returns bytes that tell a peer which updates this replica has. Replicas with equal versions
   * have equal content.
   */
  public byte[] version() {
    requireNotEditing();
    return graph.version(hasPendingUpdates());
  }

  /**
   * Returns the updates that a replica with a version lacks. If two replicas have written
   * concurrently with the same {@linkplain #signWith key}, repeat the exchange in both directions
   * until neither version changes.
   *
   * @throws IllegalArgumentException if the bytes are not a result of {@link #version}
   */
  public byte[] updatesSince(byte[] version) {
    requireNotEditing();
    return DocumentUpdates.encode(name, graph.missingIn(version));
  }

  /**
   * Returns the document with its whole history, but without {@linkplain #hasPendingUpdates pending
   * updates}.
   */
  public byte[] save() {
    requireNotEditing();
    writeIdIfEmpty();
    return DocumentUpdates.encode(name, graph.all());
  }

  /** Returns an independent replica with a new key, and without the pending updates. */
  public LocalDocument fork() {
    requireNotEditing();
    writeIdIfEmpty();
    LocalDocument fork = new LocalDocument(name, random);
    fork.merge(graph.all());
    return fork;
  }

  /**
   * Verifies and merges a result of {@link #updatesSince} or {@link #save}. Updates may be applied
   * repeatedly and in any order. If this method throws, the document is unchanged.
   *
   * @return false if earlier updates are missing; these updates then wait in memory for them
   * @throws IllegalArgumentException if the bytes are corrupt or forged, or belong to another
   *     document
   * @throws IllegalStateException if the pending updates would exceed {@link #PENDING_BYTES_MAX}
   */
  public boolean apply(byte[] updates) {
    requireNotEditing();
    DocumentUpdates decoded = UpdateValidator.decode(updates);
    if (!decoded.name().equals(name)) {
      throw new IllegalArgumentException(
          "the updates belong to another document: create both replicas with the same id, or use fork or load");
    }
    return receive(decoded.blocks());
  }

  /** Returns true if applied updates still wait for earlier updates. */
  public boolean hasPendingUpdates() {
    return !pending.isEmpty();
  }

  private boolean receive(List<SignedBlock> updates) {
    isKeyShared |=
        updates.stream()
            .anyMatch(
                one ->
                    one.block().author().key().equals(key.publicKey())
                        && !graph.contains(one.block().cid()));
    if (deferIfEarly(updates)) {
      return false;
    }
    UpdateValidator.checkStructure(updates, graph)
        .ifPresent(
            rejection -> {
              throw UpdateValidator.invalid(rejection.reason());
            });
    merge(updates);
    Deque<SignedBlock> arrived = new ArrayDeque<>(updates);
    while (!arrived.isEmpty() && hasPendingUpdates()) {
      for (List<SignedBlock> next : takeWaitingFor(arrived.remove().block().cid())) {
        pendingBytes -= bytesOf(next);
        // Malformed pending updates are dropped, so that they cannot make valid updates fail.
        if (!deferIfEarly(next) && UpdateValidator.checkStructure(next, graph).isEmpty()) {
          merge(next);
          arrived.addAll(next);
        }
      }
    }
    return true;
  }

  private Set<List<SignedBlock>> takeWaitingFor(Cid block) {
    return Optional.ofNullable(pending.remove(block)).orElse(Set.of());
  }

  private boolean deferIfEarly(List<SignedBlock> updates) {
    Cid missing = UpdateValidator.findMissingLink(updates, graph).orElse(null);
    if (missing == null) {
      return false;
    }
    long bytes = bytesOf(updates);
    if (pendingBytes + bytes > PENDING_BYTES_MAX) {
      throw new IllegalStateException(
          "more than "
              + PENDING_BYTES_MAX
              + " bytes would wait for earlier updates: ask the peer for updatesSince(version())");
    }
    if (pending.computeIfAbsent(missing, any -> new LinkedHashSet<>()).add(updates)) {
      pendingBytes += bytes;
    }
    return true;
  }

  private static long bytesOf(List<SignedBlock> blocks) {
    return blocks.stream().mapToLong(one -> one.block().length()).sum();
  }

  private void merge(List<SignedBlock> blocks) {
    int from = events.size();
    for (SignedBlock signed : blocks) {
      if (!graph.contains(signed.block().cid())) {
        graph.add(signed);
        events.append(signed.block(), Payload.of(signed.block()));
      }
    }
    state = DocumentCrdt.MAP.advance(state, events, from);
  }

  private void requireNotEditing() {
    if (isEditing) {
      throw new IllegalStateException("the function of edit must use only its editor");
    }
  }
}
