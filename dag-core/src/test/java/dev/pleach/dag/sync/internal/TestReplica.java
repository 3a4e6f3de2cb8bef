package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.Decoded;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** An in-memory replica that stores scopes and documents and ingests deliveries. */
public final class TestReplica implements ReplicaView {
  static final byte[] POLICY = {(byte) 0xa0};

  /**
   * Caches the keys, because creating a key costs as much as signing and the tests reuse the same
   * keys.
   */
  private static final Map<String, SigningKey> KEYS = new ConcurrentHashMap<>();

  private final Map<ScopeId, TestScope> scopes = new LinkedHashMap<>();
  private final SigningKey key;

  Flow flow = Flow.BOTH;
  Flow flowLimit = Flow.BOTH;

  /** Selects the deliveries that are refused. */
  Predicate<Delivery> refusal = delivery -> false;

  /** Observes each delivery before it is ingested. */
  Consumer<Delivery> onDelivery = delivery -> {};

  public TestReplica(SigningKey key) {
    this.key = key;
  }

  public static SigningKey keyOf(String name) {
    return KEYS.computeIfAbsent(
        name, of -> SigningKey.ofSeed(Digest.sha256(of.getBytes(StandardCharsets.UTF_8)).bytes()));
  }

  static ScopeSecret secretOf(String name) {
    return ScopeSecret.of(
        Digest.sha256(("scope " + name).getBytes(StandardCharsets.UTF_8)).bytes());
  }

  PublicKey peerKey() {
    return key.publicKey();
  }

  public TestScope join(String name) {
    TestScope scope = new TestScope(secretOf(name));
    return scopes.computeIfAbsent(scope.id(), id -> scope);
  }

  void leave(String name) {
    scopes.remove(secretOf(name).scopeId(POLICY));
  }

  @Override
  public Collection<? extends ScopeView> scopes() {
    return scopes.values();
  }

  @Override
  public Optional<ScopeView> scope(ScopeId scope) {
    return Optional.ofNullable(scopes.get(scope));
  }

  @Override
  public Optional<ScopeView> scopeOf(DocumentId document) {
    return scopes.values().stream()
        .filter(scope -> scope.documents.containsKey(document))
        .map(ScopeView.class::cast)
        .findFirst();
  }

  @Override
  public Flow flow() {
    return flow;
  }

  @Override
  public Flow flowLimit(ScopeId scope) {
    return flowLimit;
  }

  Optional<TestDocument> find(DocumentId document) {
    return scopes.values().stream()
        .flatMap(scope -> Optional.ofNullable(scope.documents.get(document)).stream())
        .findFirst();
  }

  /** Writes a block of this replica's author on top of the current heads. */
  public SignedBlock write(TestScope scope, DocumentName name, int payload) {
    return write(scope, name, key, payload);
  }

  SignedBlock write(TestScope scope, DocumentName name, SigningKey author, int payload) {
    TestDocument document = scope.document(name);
    AuthorId id = AuthorId.of(author.publicKey());
    Optional<Block> back =
        document.tips().stream()
            .filter(tip -> tip.author().equals(id))
            .findFirst()
            .map(tip -> document.block(tip.cid()).orElseThrow().block());
    return writeOn(scope, name, author, back, document.heads().heads(), payload);
  }

  /**
   * Writes a block on top of the given blocks. Using the same {@code back} twice forks the author's
   * chain.
   */
  public SignedBlock writeOn(
      TestScope scope,
      DocumentName name,
      SigningKey author,
      Optional<Block> back,
      List<Cid> heads,
      int payload) {
    TestDocument document = scope.document(name);
    List<Block> parents =
        heads.stream().limit(16).map(cid -> document.block(cid).orElseThrow().block()).toList();
    byte[] bytes = new byte[payload];
    Block block =
        Block.append(AuthorId.of(author.publicKey()), document.id(), back, parents, 1, bytes);
    SignedBlock signed = SignedBlock.sign(block, author);
    scope.change(document, () -> document.add(signed));
    return signed;
  }

  public void store(TestScope scope, DocumentName name, SignedBlock signed) {
    TestDocument document = scope.document(name);
    scope.change(document, () -> document.add(signed));
  }

  /**
   * Excludes the documents that were found to be corrupt. Called between two inputs of the
   * sessions.
   */
  void excludeCorrupt() {
    scopes.values().forEach(TestScope::excludeCorrupt);
  }

  /** Validates and stores a delivery, and appends the newly durable blocks to {@code added}. */
  DeliveryResult ingest(Delivery delivery, List<SignedBlock> added) {
    TestScope scope = scopes.get(delivery.scope());
    onDelivery.accept(delivery);
    if (scope == null || refusal.test(delivery)) {
      return DeliveryResult.refused(delivery.number());
    }
    if (scope.erased.contains(delivery.document())) {
      return DeliveryResult.stored(delivery.number(), 0);
    }
    List<SignedBlock> blocks = new ArrayList<>();
    for (PackRecord record : delivery.records()) {
      Decoded<Block> block = record.block();
      if (block.value().isEmpty() || !block.value().get().document().equals(delivery.document())) {
        return new DeliveryResult(
            delivery.number(),
            0,
            List.of(),
            List.of(new dev.pleach.dag.block.Rejection.Malformed("garbage")),
            false);
      }
      blocks.add(new SignedBlock(block.value().get(), record.signature()));
    }
    DocumentName name =
        delivery.name().or(() -> find(delivery.document()).map(TestDocument::name)).orElseThrow();
    TestDocument document = scope.pendingOr(name);
    DeliveryResult[] result = new DeliveryResult[1];
    scope.change(document, () -> result[0] = document.ingest(delivery.number(), blocks, added));
    return result[0];
  }

  /** An in-memory scope. */
  public static final class TestScope implements ScopeView {
    private final ScopeSecret secret;
    private final ScopeId id;
    private final ScopeDigest digests;
    private final TreeMap<DocumentId, TestDocument> documents = new TreeMap<>();
    private final Map<DocumentId, TestDocument> onlyPending = new LinkedHashMap<>();
    private Sum128 digest = Sum128.ZERO;
    private boolean hasCorruptSymbols;
    private final Set<DocumentId> corrupted = new HashSet<>();
    private final Set<DocumentId> detected = new HashSet<>();
    private final Set<DocumentId> excluded = new HashSet<>();
    private final Set<DocumentId> erased = new HashSet<>();
    private Optional<Sum128> forged = Optional.empty();

    public TestScope(ScopeSecret secret) {
      this.secret = secret;
      this.id = secret.scopeId(POLICY);
      this.digests = new ScopeDigest(secret);
    }

    public DocumentName name(String key) {
      return new DocumentName(id, 0, secret.idHash(key.getBytes(StandardCharsets.UTF_8)));
    }

    public TestDocument document(DocumentName name) {
      return pendingOr(name);
    }

    private TestDocument pendingOr(DocumentName name) {
      DocumentId document = name.documentId();
      TestDocument stored = documents.get(document);
      return stored != null ? stored : onlyPending.computeIfAbsent(document, any -> create(name));
    }

    private TestDocument create(DocumentName name) {
      TestDocument created = new TestDocument(name);
      return created;
    }

    private void change(TestDocument document, Runnable change) {
      boolean isIncluded = !excluded.contains(document.id());
      if (isIncluded && !document.heads().isEmpty()) {
        digest = digest.minus(digests.of(DocumentState.of(document.id(), document.heads())));
      }
      change.run();
      if (isIncluded && !document.heads().isEmpty()) {
        digest = digest.plus(digests.of(DocumentState.of(document.id(), document.heads())));
        onlyPending.remove(document.id());
        documents.put(document.id(), document);
      }
    }

    Collection<TestDocument> all() {
      return documents.values();
    }

    @Override
    public ScopeId id() {
      return id;
    }

    @Override
    public ScopeSecret secret() {
      return secret;
    }

    @Override
    public long documentCount() {
      return (long) documents.size() - excluded.size();
    }

    @Override
    public Sum128 digest() {
      return forged.orElse(digest);
    }

    /** Makes the scope return corrupt symbols from now on. */
    void corruptSymbols() {
      hasCorruptSymbols = true;
    }

    @Override
    public dev.pleach.dag.sketch.internal.Symbols symbols(int from, int count) {
      dev.pleach.dag.sketch.internal.Symbols correct = ScopeView.super.symbols(from, count);
      if (!hasCorruptSymbols) {
        return correct;
      }
      dev.pleach.dag.sketch.internal.SketchKey key = ScopeSketches.key(secret);
      List<DocumentState> none = List.of(new DocumentState(name("nobody's").documentId(), 1));
      return correct.minus(ScopeSketches.scan(key, none.iterator(), from, count));
    }

    /**
     * Makes the blocks of a document unreadable. After a session has tried to read them, the
     * document is excluded from the session's next input on.
     */
    void corrupt(DocumentId document) {
      corrupted.add(document);
    }

    /** Excludes the documents that were found to be corrupt. Called between two inputs. */
    void excludeCorrupt() {
      detected.removeIf(excluded::contains);
      for (DocumentId document : detected) {
        excluded.add(document);
        digest = digest.minus(digests.of(stateOf(document)));
      }
    }

    private DocumentState stateOf(DocumentId document) {
      return DocumentState.of(document, documents.get(document).heads());
    }

    @Override
    public boolean isUnreadable(long doc8) {
      return excluded.stream().anyMatch(document -> document.prefix64() == doc8);
    }

    /** Removes a document. The replica accepts and drops later blocks of the document. */
    public void erase(DocumentId document) {
      if (documents.containsKey(document)) {
        digest = digest.minus(digests.of(stateOf(document)));
      }
      documents.remove(document);
      onlyPending.remove(document);
      erased.add(document);
    }

    @Override
    public boolean isErased(long doc8) {
      return erased.stream().anyMatch(document -> document.prefix64() == doc8);
    }

    /** Makes the scope report the given digest from now on, regardless of its documents. */
    void forgeDigest(Sum128 forgedDigest) {
      forged = Optional.of(forgedDigest);
    }

    @Override
    public Iterator<DocumentState> documents(long fromDoc8) {
      byte[] least = new byte[32];
      java.nio.ByteBuffer.wrap(least).putLong(fromDoc8);
      Iterator<TestDocument> all = documents.tailMap(DocumentId.of(least)).values().iterator();
      return new Iterator<>() {
        private Optional<DocumentState> next = find();

        private Optional<DocumentState> find() {
          while (all.hasNext()) {
            TestDocument document = all.next();
            if (!excluded.contains(document.id())) {
              return Optional.of(DocumentState.of(document.id(), document.heads()));
            }
          }
          return Optional.empty();
        }

        @Override
        public boolean hasNext() {
          return next.isPresent();
        }

        @Override
        public DocumentState next() {
          DocumentState state = next.orElseThrow();
          next = find();
          return state;
        }
      };
    }

    @Override
    public Optional<DocumentView> document(DocumentId document) {
      return Optional.ofNullable(excluded.contains(document) ? null : documents.get(document))
          .map(
              stored ->
                  corrupted.contains(document) ? new CorruptDocument(stored, detected) : stored);
    }
  }

  /** A document whose metadata is intact but whose blocks are unreadable. */
  private record CorruptDocument(TestDocument stored, Set<DocumentId> detected)
      implements DocumentView {
    private RuntimeException unreadable() {
      detected.add(stored.id());
      return new UnreadableDocumentException(stored.id(), new IllegalStateException("planted"));
    }

    @Override
    public DocumentId id() {
      return stored.id();
    }

    @Override
    public DocumentName name() {
      return stored.name();
    }

    @Override
    public Frontier heads() {
      return stored.heads();
    }

    @Override
    public List<Tip> tips() {
      return stored.tips();
    }

    @Override
    public long blockCount() {
      return stored.blockCount();
    }

    @Override
    public boolean known(Cid cid) {
      throw unreadable();
    }

    @Override
    public List<Cid> at(AuthorId author, long seq) {
      return stored.at(author, seq);
    }

    @Override
    public Optional<SignedBlock> block(Cid cid) {
      throw unreadable();
    }
  }
}
