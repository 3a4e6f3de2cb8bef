package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.ScopeDigest;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.TestReplica;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.UnreadableDocumentException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A scope whose documents have numbers as ids, so that a test controls their order and their id
 * prefixes. Every document contains a prefix of the same chain of blocks. A document with fewer
 * blocks is therefore an earlier state of a document with more blocks.
 */
final class FakeScope implements ScopeView {
  private static final DocumentName ANY_NAME = new TestScope(secretOf("any")).name("any");
  private static final List<SignedBlock> CHAIN = createChain(70);

  /** The numbers of the documents whose blocks cannot be read. */
  final Set<Integer> corrupt = new HashSet<>();

  /** The numbers of the documents that are stored, but are excluded because they are corrupt. */
  final Set<Integer> unreadable = new HashSet<>();

  final Set<Integer> erased = new HashSet<>();

  /** The numbers of the documents that are stored, but are outside of the listed subset. */
  final Set<Integer> unlisted = new HashSet<>();

  /** The number of symbols that each call of {@link #symbols} has computed. */
  final List<Integer> computedSymbols = new ArrayList<>();

  boolean isSubset;

  private final ScopeSecret secret;
  private final ScopeId id;
  private final ScopeDigest digests;
  private final NavigableMap<DocumentId, DocumentState> states = new TreeMap<>();
  private final Map<DocumentId, Integer> blockCounts = new HashMap<>();
  private Sum128 digest = Sum128.ZERO;

  FakeScope(String name) {
    secret = secretOf(name);
    id = new TestScope(secret).id();
    digests = new ScopeDigest(secret);
  }

  private static ScopeSecret secretOf(String name) {
    return ScopeSecret.of(Digest.sha256(name.getBytes(StandardCharsets.UTF_8)).bytes());
  }

  private static List<SignedBlock> createChain(int length) {
    AuthorId author = AuthorId.of(TestReplica.keyOf("alice").publicKey());
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> back = Optional.empty();
    while (chain.size() < length) {
      Block block = Block.append(author, ANY_NAME.documentId(), back, List.of(), 1, new byte[1]);
      chain.add(new SignedBlock(block, Optional.empty()));
      back = Optional.of(block);
    }
    return chain;
  }

  /** Returns the block at a position of the chain, counted from 1. */
  static SignedBlock block(int position) {
    return CHAIN.get(position - 1);
  }

  /** Returns the heads of a document with the given number of blocks. */
  static Frontier heads(int blocks) {
    return new Frontier(List.of(block(blocks).block().cid()));
  }

  /** Returns the doc8 of a document. Both halves of the doc8 are the number of the document. */
  static long doc8(int number) {
    return (long) number << 32 | Integer.toUnsignedLong(number);
  }

  static int numberOf(long doc8) {
    return (int) doc8;
  }

  static DocumentId documentId(int number) {
    return DocumentId.of(ByteBuffer.allocate(32).putLong(doc8(number)).array());
  }

  /** Adds or replaces a document. */
  FakeScope put(int number, int blocks) {
    return put(documentId(number), blocks);
  }

  private FakeScope put(DocumentId document, int blocks) {
    DocumentState state = DocumentState.of(document, heads(blocks));
    DocumentState before = states.put(document, state);
    blockCounts.put(document, blocks);
    digest = digest.plus(digests.of(state));
    digest = before == null ? digest : digest.minus(digests.of(before));
    return this;
  }

  /** Adds or replaces the documents from the first number to the last number. */
  FakeScope putAll(int first, int last, int blocks) {
    IntStream.rangeClosed(first, last).forEach(number -> put(number, blocks));
    return this;
  }

  /** Adds or replaces a second document with the doc8 of the given number. */
  FakeScope putCollision(int number, int blocks) {
    byte[] bytes = documentId(number).bytes();
    bytes[31] = 1;
    return put(DocumentId.of(bytes), blocks);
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
    return states.size();
  }

  @Override
  public Sum128 digest() {
    return digest;
  }

  @Override
  public Iterator<DocumentState> documents(long fromDoc8) {
    DocumentId least = DocumentId.of(ByteBuffer.allocate(32).putLong(fromDoc8).array());
    return states.tailMap(least, true).values().iterator();
  }

  @Override
  public Symbols symbols(int from, int count) {
    computedSymbols.add(count);
    return ScopeView.super.symbols(from, count);
  }

  @Override
  public boolean isUnreadable(long doc8) {
    return unreadable.contains(numberOf(doc8));
  }

  @Override
  public boolean isErased(long doc8) {
    return erased.contains(numberOf(doc8));
  }

  @Override
  public boolean addIfStored(long doc8) {
    boolean isStored = unlisted.remove(numberOf(doc8));
    if (isStored) {
      put(numberOf(doc8), 1);
    }
    return isStored;
  }

  @Override
  public boolean isSubset() {
    return isSubset;
  }

  @Override
  public Optional<DocumentView> document(DocumentId document) {
    boolean isCorrupt = corrupt.contains(numberOf(document.prefix64()));
    return Optional.ofNullable(blockCounts.get(document))
        .map(blocks -> new Document(document, CHAIN.subList(0, blocks), isCorrupt));
  }

  private record Document(DocumentId id, List<SignedBlock> blocks, boolean isCorrupt)
      implements DocumentView {
    @Override
    public DocumentName name() {
      return ANY_NAME;
    }

    @Override
    public Frontier heads() {
      return FakeScope.heads(blocks.size());
    }

    @Override
    public List<Tip> tips() {
      return List.of(blocks.get(blocks.size() - 1).block().tip());
    }

    @Override
    public long blockCount() {
      return blocks.size();
    }

    @Override
    public boolean known(Cid cid) {
      return block(cid).isPresent();
    }

    @Override
    public List<Cid> at(AuthorId author, long seq) {
      return seq <= blocks.size() ? FakeScope.heads((int) seq).heads() : List.of();
    }

    @Override
    public Optional<SignedBlock> block(Cid cid) {
      if (isCorrupt) {
        throw new UnreadableDocumentException(id, new IllegalStateException("a corrupt block"));
      }
      for (SignedBlock signed : blocks) {
        if (signed.block().cid().equals(cid)) {
          return Optional.of(signed);
        }
      }
      return Optional.empty();
    }
  }
}
