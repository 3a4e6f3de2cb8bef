package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.CidIndex;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.graph.PagedList;
import dev.pleach.crdt.internal.graph.Segment;
import dev.pleach.crdt.internal.graph.SegmentList;
import dev.pleach.crdt.internal.graph.VersionVector;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the events of one document, which are appended block by block in causal order, and answers
 * ancestry queries.
 *
 * <p>The causal past of an event contains a prefix of every chain. A version vector with one count
 * per chain therefore describes the past completely, and an ancestry query is one lookup. An event
 * whose only parent is its {@code back} has the same vector as its {@code back}. Consecutive events
 * of this kind form one segment, which costs a few words of memory per block. Where branches merge,
 * their vectors are joined and share their common parts. All traversals are iterative, so a deep
 * graph cannot overflow the stack.
 *
 * <p>Not thread-safe.
 */
public final class EventGraph<O> implements Events<O> {
  private static final int[] NO_PARENTS = {};

  /**
   * The offsets of the three ints that are stored per event: its segment, its position in its
   * chain, and its {@code back}. The {@code back} is stored unchanged if it is the only parent of
   * the event. Otherwise it is stored as {@code -2 - back}, where {@code back} is -1 if the event
   * has none.
   */
  private static final int SEGMENT = 0;

  private static final int POSITION = 1;
  private static final int BACK = 2;
  private static final int WIDTH = 3;

  /** The newest chain of each author. */
  private final Map<AuthorId, Integer> authors = new HashMap<>();

  private CidIndex cids = new CidIndex();

  /** Maps each block that is not an event to its nearest ancestor events. */
  private final Map<Digest, int[]> nonEventBlocks = new HashMap<>();

  private PagedList<O> ops = new PagedList<>();
  private IntList events = new IntList();
  private SegmentList segments = new SegmentList();

  /**
   * The number of events that were restored from a checkpoint. {@link #cids} and {@link #ops} have
   * only the later events.
   */
  private int restored;

  private @Nullable CheckpointCids restoredCids;

  /**
   * The author of each chain. The next two fields store, for each chain, the first bytes of the
   * author's key and the last event.
   */
  private final List<AuthorId> chainAuthors = new ArrayList<>();

  private long[] chainPrefixes = new long[2];
  private IntList chainEnds = new IntList();
  private int size;

  /** The author of the last event, or null if the graph is empty. */
  private @Nullable AuthorId lastAuthor;

  /** The skipped events, or null if no event is skipped. */
  private @Nullable BitSet skipped;

  /** Loads the content of a block again, or null if the content always stays in memory. */
  private @Nullable Loader<O> loader;

  private interface Loader<O> {
    O load(EventGraph<O> graph, int event);
  }

  private int releasedEnd;
  private int loadedEvent = -1;
  private @Nullable O loadedOp;

  /** Creates an empty graph that retains the content of all events. */
  public EventGraph() {
    loader = null;
  }

  /**
   * Creates an empty graph that can {@linkplain #releaseOps release} the content of its events.
   *
   * @param loader returns the content of a block when a merge needs released content again
   */
  public EventGraph(Function<Cid, O> loader) {
    this.loader = (graph, event) -> loader.apply(graph.id(event));
  }

  /** Creates an empty graph whose loader needs no CIDs. */
  static <O> EventGraph<O> withEventLoader(IntFunction<O> loader) {
    EventGraph<O> created = new EventGraph<>();
    created.loader = (_, event) -> loader.apply(event);
    return created;
  }

  /**
   * Releases the content of all current events, so that memory depends only on the number of
   * events. The loader must be able to read all these blocks from now on. Does nothing if the graph
   * has no loader.
   */
  public void releaseOps() {
    if (loader == null) {
      return;
    }
    for (; releasedEnd < ops.size(); releasedEnd++) {
      ops.clear(releasedEnd);
      if (releasedEnd > 0 && releasedEnd % PagedList.PAGE_LENGTH == 0) {
        ops.releasePage(releasedEnd / PagedList.PAGE_LENGTH - 1);
      }
    }
    cids.compact();
  }

  /**
   * Appends a block that takes effect, as {@link #append(Block, Object, boolean)} does.
   *
   * @param block the block, all of whose links must already be in the graph
   * @param op the content of the block
   * @return the number of the event
   * @throws IllegalStateException if a linked block is missing, which is a bug in the caller
   */
  public int append(Block block, O op) {
    return append(block, op, true);
  }

  /**
   * Appends a block whose structure has been validated. The method is idempotent: a block that is
   * already in the graph is left unchanged, including whether it is skipped. To change whether a
   * block is skipped, build a new graph and replay it.
   *
   * @param block the block, all of whose links must already be in the graph
   * @param op the content of the block
   * @param counts false if the block is skipped, so that its content has no visible effect (see
   *     {@link Events#counts})
   * @return the number of the event
   * @throws IllegalStateException if a linked block is missing, which is a bug in the caller
   */
  public int append(Block block, O op, boolean counts) {
    int back = findChainEnd(block);
    boolean extendsChain = back >= 0;
    if (!extendsChain) {
      // Only this case needs a lookup. A block that extends the end of a chain must be new, because
      // no event has that back yet.
      int existing = authors.containsKey(block.author()) ? indexOf(block.cid()) : -1;
      if (existing >= 0) {
        return existing;
      }
      Optional<Cid> previous = block.back();
      back = previous.isEmpty() || isNonEventBlock(previous.get()) ? -1 : require(previous.get());
      extendsChain = back >= 0 && chainEnds.get(chain(back)) == back;
    }
    int position = extendsChain ? chainPosition(back) + 1 : 0;
    int segment =
        extendsChain && extendsSegment(block, segment(back), position)
            ? events.get(WIDTH * back + SEGMENT)
            : startSegment(block, back, position);
    boolean isBackOnlyParent =
        segments.get(segment).position() < position || segments.get(segment).parents().length == 0;
    int event = size++;
    events.add(segment);
    events.add(position);
    events.add(back >= 0 && isBackOnlyParent ? back : -2 - back);
    chainEnds.set(segments.get(segment).chain(), event);
    cids.add(block.cid());
    ops.add(op);
    lastAuthor = block.author();
    if (!counts) {
      skip(event);
    }
    return event;
  }

  /**
   * Returns the event of the block's {@code back} if that event is the last event or the end of the
   * author's newest chain. Otherwise returns -1.
   */
  private int findChainEnd(Block block) {
    Optional<Cid> back = block.back();
    if (back.isEmpty() || size == 0) {
      return -1;
    }
    if (block.author().equals(lastAuthor) && hasId(size - 1, back.get())) {
      return size - 1;
    }
    Integer chain = authors.get(block.author());
    return chain != null && hasId(chainEnds.get(chain), back.get()) ? chainEnds.get(chain) : -1;
  }

  private static boolean extendsSegment(Block block, Segment segment, int position) {
    return block.parents().isEmpty()
        && block.opCount() == segment.opCount()
        && block.lamport() == segment.lamportAt(position);
  }

  /**
   * Starts a segment with the block, and also starts a chain if the position is 0. Returns the
   * number of the segment.
   */
  private int startSegment(Block block, int back, int position) {
    int[] parentEvents =
        nonEventBlocks.isEmpty() ? requireAll(block.parents()) : parentEvents(block, back);
    int chain = position > 0 ? chain(back) : startChain(block.author());
    return segments.add(
        new Segment(
            chain,
            position,
            block.lamport(),
            block.opCount(),
            parentEvents,
            computeVector(chain, back, parentEvents)));
  }

  private int startChain(AuthorId author) {
    int chain = chainAuthors.size();
    if (chain == chainPrefixes.length) {
      chainPrefixes = Arrays.copyOf(chainPrefixes, 2 * chain);
    }
    chainPrefixes[chain] =
        author.prefix64() + Long.MIN_VALUE; // signed comparison then gives the key order
    chainAuthors.add(author);
    chainEnds.add(size);
    authors.put(author, chain);
    return chain;
  }

  private Segment segment(int event) {
    return segments.get(events.get(WIDTH * event + SEGMENT));
  }

  private void skip(int event) {
    BitSet all = skipped;
    if (all == null) {
      all = new BitSet();
      skipped = all;
    }
    all.set(event);
  }

  /**
   * Adds a block that contains nothing for this CRDT to merge. The block does not become an event,
   * and its children depend on its nearest ancestor events instead. The method is idempotent.
   *
   * @param block the block, all of whose links must already be in the graph
   * @throws IllegalStateException if a linked block is missing, which is a bug in the caller
   */
  public void pass(Block block) {
    if (!contains(block.cid())) {
      nonEventBlocks.put(block.cid().digest(), parentEvents(block, -1));
    }
  }

  /** Returns true if the block is in the graph, either as an event or through {@link #pass}. */
  public boolean contains(Cid block) {
    return isNonEventBlock(block) || find(block).isPresent();
  }

  /**
   * Returns the same result as {@link #contains(Cid)} for the CID of the block, but needs no lookup
   * for a block that extends its author's chain. Appending a long history therefore does not build
   * the CID index.
   */
  public boolean contains(Block block) {
    return isNonEventBlock(block.cid())
        || (findChainEnd(block) < 0
            && authors.containsKey(block.author())
            && indexOf(block.cid()) >= 0);
  }

  private boolean isNonEventBlock(Cid block) {
    return !nonEventBlocks.isEmpty() && nonEventBlocks.containsKey(block.digest());
  }

  /** Returns the distinct parent events of the block, excluding {@code back}. */
  private int[] parentEvents(Block block, int back) {
    return block.links().stream()
        .flatMapToInt(
            link ->
                isNonEventBlock(link)
                    ? IntStream.of(nonEventBlocks.get(link.digest()))
                    : IntStream.of(require(link)))
        .filter(event -> event != back)
        .distinct()
        .toArray();
  }

  private int[] requireAll(List<Cid> links) {
    if (links.isEmpty()) {
      return NO_PARENTS;
    }
    int[] found = new int[links.size()];
    for (int i = 0; i < found.length; i++) {
      found[i] = require(links.get(i));
    }
    return found;
  }

  /** Returns the event of a block that is probably recent, or -1. */
  int findLink(Cid link) {
    return withRestored(cids.findLink(link), link);
  }

  private int require(Cid link) {
    int event = findLink(link);
    if (event < 0) {
      throw new IllegalStateException("block " + link + " is not in the graph");
    }
    return event;
  }

  /** Computes the version vector of a new event of the chain for the other chains. */
  private VersionVector computeVector(int chain, int back, int[] parentEvents) {
    VersionVector vector = VersionVector.EMPTY;
    if (back >= 0) {
      vector = otherChainsVector(back);
      if (chain(back) != chain) {
        vector = vector.atLeast(chain(back), chainPosition(back) + 1);
      }
    }
    for (int parent : parentEvents) {
      vector =
          vector.join(otherChainsVector(parent)).atLeast(chain(parent), chainPosition(parent) + 1);
    }
    return vector;
  }

  /** Returns the version vector of the event for all chains other than its own. */
  VersionVector otherChainsVector(int event) {
    return segment(event).otherChainsVector();
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public O op(int event) {
    O op = event - restored < releasedEnd ? null : ops.get(event - restored);
    return op != null ? op : loader == null ? ops.get(event) : load(event, loader);
  }

  private O load(int event, Loader<O> from) {
    O op = loadedOp;
    if (op == null || loadedEvent != event) {
      op = from.load(this, event);
      loadedOp = op;
      loadedEvent = event;
    }
    return op;
  }

  @Override
  public boolean counts(int event) {
    BitSet all = skipped;
    return all == null || !all.get(event);
  }

  @Override
  public int opCount(int event) {
    return segment(event).opCount();
  }

  @Override
  public Cid id(int event) {
    return event >= restored
        ? cids.get(event - restored)
        : Objects.requireNonNull(restoredCids).get(event);
  }

  @Override
  public OptionalInt find(Cid id) {
    int event = indexOf(id);
    return event < 0 ? OptionalInt.empty() : OptionalInt.of(event);
  }

  @Override
  public AuthorId author(int event) {
    return chainAuthors.get(chain(event));
  }

  @Override
  public long lamport(int event) {
    return segment(event).lamportAt(chainPosition(event));
  }

  @Override
  public int parentCount(int event) {
    int back = events.get(WIDTH * event + BACK);
    return back >= 0 ? 1 : segment(event).parents().length + (back < -1 ? 1 : 0);
  }

  @Override
  public int parent(int event, int index) {
    int back = events.get(WIDTH * event + BACK);
    if (back >= 0) {
      return back;
    }
    int[] parentEvents = segment(event).parents();
    return index < parentEvents.length ? parentEvents[index] : -2 - back;
  }

  @Override
  public boolean isAncestor(int ancestor, int event) {
    return ancestor < event && chainPosition(ancestor) < known(event, chain(ancestor));
  }

  @Override
  public int chain(int event) {
    return segment(event).chain();
  }

  @Override
  public int chainPosition(int event) {
    return events.get(WIDTH * event + POSITION);
  }

  @Override
  public int known(int event, int chain) {
    Segment segment = segment(event);
    return segment.chain() == chain
        ? chainPosition(event) + 1
        : segment.otherChainsVector().get(chain);
  }

  @Override
  public int compare(int event, int op, int otherEvent, int otherOp) {
    int byLamport = Long.compare(lamport(event) + op, lamport(otherEvent) + otherOp);
    if (byLamport != 0 || event == otherEvent) {
      return byLamport;
    }
    int byPrefix = Long.compare(chainPrefixes[chain(event)], chainPrefixes[chain(otherEvent)]);
    int byAuthor = byPrefix != 0 ? byPrefix : author(event).compareTo(author(otherEvent));
    return byAuthor != 0 ? byAuthor : id(event).compareTo(id(otherEvent));
  }

  /** Returns an independent graph with the same events. The two graphs share the op objects. */
  public EventGraph<O> copy() {
    EventGraph<O> copy = new EventGraph<>();
    copy.loader = loader;
    return copyInto(copy);
  }

  EventGraph<O> copy(IntFunction<O> newLoader) {
    return copyInto(withEventLoader(newLoader));
  }

  private EventGraph<O> copyInto(EventGraph<O> copy) {
    copy.releasedEnd = releasedEnd;
    copy.authors.putAll(authors);
    copy.cids = cids.copy();
    copy.nonEventBlocks.putAll(nonEventBlocks);
    copy.ops = ops.copy();
    copy.events = events.copy();
    copy.segments = segments.copy();
    copy.restored = restored;
    copy.restoredCids = restoredCids;
    copy.chainAuthors.addAll(chainAuthors);
    copy.chainPrefixes = chainPrefixes.clone();
    copy.chainEnds = chainEnds.copy();
    copy.size = size;
    copy.lastAuthor = lastAuthor;
    if (skipped != null) {
      copy.skipped = new BitSet();
      copy.skipped.or(skipped);
    }
    return copy;
  }

  /** Changes the CID and the content of the last event, which must not be released. */
  void replaceLast(Cid cid, int opCount, O op) {
    int event = size - 1;
    Segment old = segment(event);
    if (old.opCount() != opCount) {
      boolean isFirst = old.position() == chainPosition(event);
      if (isFirst) {
        segments.removeLast();
      }
      events.set(
          WIDTH * event + SEGMENT,
          segments.add(
              new Segment(
                  old.chain(),
                  chainPosition(event),
                  lamport(event),
                  opCount,
                  isFirst ? old.parents() : NO_PARENTS,
                  old.otherChainsVector())));
    }
    cids.replaceLast(cid);
    ops.setLast(op);
  }

  /**
   * Returns, in ascending order, the events that are neither among some events nor their ancestors.
   * The search starts at the heads, so the number of former authors does not matter.
   */
  int[] outsidePastOf(List<Integer> known, List<Integer> heads) {
    VersionVector past = computeVector(-1, -1, known.stream().mapToInt(event -> event).toArray());
    Queue<Integer> pending = new PriorityQueue<>(heads.size() + 1, Comparator.reverseOrder());
    pending.addAll(heads);
    IntList outside = new IntList();
    while (!pending.isEmpty()) {
      int event = pending.remove();
      if ((outside.size() == 0 || outside.last() != event)
          && chainPosition(event) >= past.get(chain(event))) {
        outside.add(event);
        for (int i = 0; i < parentCount(event); i++) {
          pending.add(parent(event, i));
        }
      }
    }
    int[] ascending = new int[outside.size()];
    Arrays.setAll(ascending, i -> outside.get(ascending.length - 1 - i));
    return ascending;
  }

  private int indexOf(Cid cid) {
    return withRestored(cids.find(cid), cid);
  }

  /**
   * Converts an index of {@link #cids} to an event, or searches the restored events if the index is
   * -1.
   */
  private int withRestored(int index, Cid cid) {
    return index >= 0 ? restored + index : restoredCids == null ? -1 : restoredCids.find(cid);
  }

  private boolean hasId(int event, Cid cid) {
    return event >= restored ? cids.matches(event - restored, cid) : id(event).equals(cid);
  }

  List<Cid> chainEndIds() {
    return Arrays.stream(chainEnds.toArray()).mapToObj(this::id).toList();
  }

  IntStream chainEndsOf(AuthorId author) {
    return Arrays.stream(chainEnds.toArray()).filter(end -> author(end).equals(author));
  }

  boolean hasAuthor(AuthorId author) {
    return authors.containsKey(author);
  }

  /** Transfers a graph in which each block is an event. The state must be transferred first. */
  void transfer(StateCodec codec, IntFunction<Cid> cidOf, ToIntFunction<Cid> eventOf) {
    size = codec.transfer(size);
    events.transfer(codec, WIDTH);
    segments.transfer(codec);
    skipped = codec.optional(skipped, BitSet::new, codec::transfer);
    int[] ends = codec.transfer(chainEnds.toArray(), 1);
    for (int chain = 0; chain < ends.length; chain++) {
      byte[] author =
          codec.transfer(codec.isReading() ? new byte[0] : chainAuthors.get(chain).bytes());
      if (codec.isReading()) {
        chainEnds.set(startChain(AuthorId.of(author)), ends[chain]);
      }
      codec.markLive(ends[chain]);
    }
    // A peer that is slightly behind links to recent events.
    IntStream.range(Math.max(0, size - codec.pageLength / 64), size).forEach(codec::markLive);
    CheckpointCids known = CheckpointCids.transfer(codec, cidOf, eventOf, this);
    if (codec.isReading()) {
      restored = size;
      restoredCids = known;
    }
  }
}
