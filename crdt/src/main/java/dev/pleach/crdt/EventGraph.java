package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.CidIndex;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.graph.Pages;
import dev.pleach.crdt.internal.graph.VersionVector;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The events of one document, appended block by block in causal order.
 *
 * <p><b>How ancestry is answered.</b> The past of an event holds, of every chain, a prefix; so a
 * vector of one count per chain says it all, and "is x in the past of y" is one look-up. An event
 * that stands on its {@code back} alone has the vector of {@code back}: a line of such events is
 * one <em>stretch</em>, and costs a few words a block. Where branches meet, the vectors are joined,
 * sharing what they have in common ({@link VersionVector}). All walks are loops, so depth costs no
 * stack.
 *
 * <p>For one thread at a time.
 */
public final class EventGraph<O> implements Events<O> {
  private static final int[] NO_PARENTS = {};

  /**
   * What is kept of each event: its stretch, its place in its chain, and its back. The last is
   * stored as it is if the event stands on that alone; else as -2 - back, with -1 for no back.
   */
  private static final int STRETCH = 0;

  private static final int POSITION = 1;
  private static final int BACK = 2;
  private static final int WIDTH = 3;

  /**
   * Events of one chain with equally many ops, of which all but the first stand on their back
   * alone.
   *
   * @param position of the first in the chain
   * @param lamport of the first
   * @param parents what the first stands on beside its back
   * @param others what they know of other chains
   */
  private record Stretch(
      int chain, int position, long lamport, int opCount, int[] parents, VersionVector others) {
    long lamportAt(int at) {
      return lamport + (long) (at - position) * opCount;
    }
  }

  /** Of each author the newest chain. */
  private final Map<AuthorId, Integer> authors = new HashMap<>();

  private CidIndex names = new CidIndex();

  /** Of each block that is no event the events below it. */
  private final Map<Digest, int[]> passed = new HashMap<>();

  private Pages<O> ops = new Pages<>();
  private int[] events = new int[4 * WIDTH];
  private Stretch[] stretches = new Stretch[4];
  private int stretchCount;

  /** By chain: its author, the first bytes of the author's key, and its last event. */
  private final List<AuthorId> chainAuthors = new ArrayList<>();

  private long[] chainPrefixes = new long[2];
  private Ints chainEnds = new Ints();
  private int size;

  /** The events that do not count; nothing while all do. */
  private @Nullable BitSet skipped;

  /**
   * Appends a block that counts, as {@link #append(Block, Object, boolean)} does.
   *
   * @param block the block; all its links are in the graph
   * @param op what it carries
   * @return the number of the event
   * @throws IllegalStateException if a link is missing: the caller's broken promise
   */
  public int append(Block block, O op) {
    return append(block, op, true);
  }

  /**
   * Appends a block whose structure was found valid. A block that is in the graph already is left
   * as it is, so repeating does no harm; nor does it change whether the block counts. For that make
   * a new graph and replay it.
   *
   * @param block the block; all its links are in the graph
   * @param op what it carries
   * @param counts false if what it carries is to show nowhere ({@link Events#counts})
   * @return the number of the event
   * @throws IllegalStateException if a link is missing: the caller's broken promise
   */
  public int append(Block block, O op, boolean counts) {
    int back = endBelow(block);
    boolean goesOn = back >= 0;
    if (!goesOn) {
      // Else nothing in the graph has this back, so the block is new.
      int known = authors.containsKey(block.author()) ? names.find(block.cid()) : -1;
      if (known >= 0) {
        return known;
      }
      Optional<Cid> previous = block.back();
      back = previous.isEmpty() || isPassed(previous.get()) ? -1 : require(previous.get());
      goesOn = back >= 0 && chainEnds.get(chain(back)) == back;
    }
    int position = goesOn ? chainPosition(back) + 1 : 0;
    int stretch =
        goesOn && fits(block, stretch(back), position)
            ? events[WIDTH * back + STRETCH]
            : begin(block, back, position);
    boolean isAlone =
        stretches[stretch].position < position || stretches[stretch].parents.length == 0;
    int event = size++;
    if (WIDTH * event == events.length) {
      events = Arrays.copyOf(events, 2 * events.length);
    }
    events[WIDTH * event + STRETCH] = stretch;
    events[WIDTH * event + POSITION] = position;
    events[WIDTH * event + BACK] = back >= 0 && isAlone ? back : -2 - back;
    chainEnds.set(stretches[stretch].chain, event);
    names.add(block.cid());
    ops.add(op);
    if (!counts) {
      skip(event);
    }
    return event;
  }

  /** The block's back if that is the last event, or ends its author's newest chain; else -1. */
  private int endBelow(Block block) {
    Optional<Cid> back = block.back();
    if (back.isEmpty() || size == 0) {
      return -1;
    }
    if (names.get(size - 1).equals(back.get())) {
      return size - 1;
    }
    Integer chain = authors.get(block.author());
    return chain != null && names.get(chainEnds.get(chain)).equals(back.get())
        ? chainEnds.get(chain)
        : -1;
  }

  private static boolean fits(Block block, Stretch stretch, int position) {
    return block.parents().isEmpty()
        && block.opCount() == stretch.opCount
        && block.lamport() == stretch.lamportAt(position);
  }

  /** Begins a stretch with the block, and at position 0 a chain; returns the stretch's number. */
  private int begin(Block block, int back, int position) {
    int[] above = passed.isEmpty() ? requireAll(block.parents()) : events(block, back);
    int chain = position > 0 ? chain(back) : beginChain(block.author());
    if (stretchCount == stretches.length) {
      stretches = Arrays.copyOf(stretches, 2 * stretchCount);
    }
    VersionVector others = past(chain, back, above);
    stretches[stretchCount] =
        new Stretch(chain, position, block.lamport(), block.opCount(), above, others);
    return stretchCount++;
  }

  private int beginChain(AuthorId author) {
    int chain = chainAuthors.size();
    if (chain == chainPrefixes.length) {
      chainPrefixes = Arrays.copyOf(chainPrefixes, 2 * chain);
    }
    chainPrefixes[chain] = author.prefix64() + Long.MIN_VALUE; // signed, in the order of keys
    chainAuthors.add(author);
    chainEnds.add(size);
    authors.put(author, chain);
    return chain;
  }

  private Stretch stretch(int event) {
    return stretches[events[WIDTH * event + STRETCH]];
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
   * Takes in a block that carries nothing of what is merged here. It is no event: what stands on it
   * stands on the events below it. Repeating does no harm.
   *
   * @param block the block; all its links are in the graph
   * @throws IllegalStateException if a link is missing: the caller's broken promise
   */
  public void pass(Block block) {
    if (!contains(block.cid())) {
      passed.put(block.cid().digest(), events(block, -1));
    }
  }

  /** Returns true if the block is in the graph, as an event or passed. */
  public boolean contains(Cid block) {
    return isPassed(block) || find(block).isPresent();
  }

  /**
   * Returns what {@link #contains(Cid)} does of the block's name, but at once for a block that goes
   * on with its author's chain: who appends a long history so has no index of names made.
   */
  public boolean contains(Block block) {
    return isPassed(block.cid())
        || (endBelow(block) < 0
            && authors.containsKey(block.author())
            && names.find(block.cid()) >= 0);
  }

  private boolean isPassed(Cid block) {
    return !passed.isEmpty() && passed.containsKey(block.digest());
  }

  /** The events that the block stands on, each once, without {@code back}. */
  private int[] events(Block block, int back) {
    return block.links().stream()
        .flatMapToInt(
            link ->
                isPassed(link)
                    ? IntStream.of(passed.get(link.digest()))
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

  private int require(Cid link) {
    int event = names.findLink(link);
    if (event < 0) {
      throw new IllegalStateException("block " + link + " is not in the graph");
    }
    return event;
  }

  /** What an event of the chain knows of other chains. */
  private VersionVector past(int chain, int back, int[] above) {
    VersionVector vector = VersionVector.EMPTY;
    if (back >= 0) {
      vector = others(back);
      if (chain(back) != chain) {
        vector = vector.atLeast(chain(back), chainPosition(back) + 1);
      }
    }
    for (int parent : above) {
      vector = vector.join(others(parent)).atLeast(chain(parent), chainPosition(parent) + 1);
    }
    return vector;
  }

  /** What the event knows of other chains than its own. */
  VersionVector others(int event) {
    return stretch(event).others;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public O op(int event) {
    return ops.get(event);
  }

  @Override
  public boolean counts(int event) {
    BitSet all = skipped;
    return all == null || !all.get(event);
  }

  @Override
  public int opCount(int event) {
    return stretch(event).opCount;
  }

  @Override
  public Cid id(int event) {
    return names.get(event);
  }

  @Override
  public OptionalInt find(Cid id) {
    int event = names.find(id);
    return event < 0 ? OptionalInt.empty() : OptionalInt.of(event);
  }

  @Override
  public AuthorId author(int event) {
    return chainAuthors.get(chain(event));
  }

  @Override
  public long lamport(int event) {
    return stretch(event).lamportAt(chainPosition(event));
  }

  @Override
  public int parentCount(int event) {
    int back = events[WIDTH * event + BACK];
    return back >= 0 ? 1 : stretch(event).parents.length + (back < -1 ? 1 : 0);
  }

  @Override
  public int parent(int event, int index) {
    int back = events[WIDTH * event + BACK];
    if (back >= 0) {
      return back;
    }
    int[] above = stretch(event).parents;
    return index < above.length ? above[index] : -2 - back;
  }

  @Override
  public boolean isAncestor(int ancestor, int event) {
    return ancestor < event && chainPosition(ancestor) < known(event, chain(ancestor));
  }

  @Override
  public int chain(int event) {
    return stretch(event).chain;
  }

  @Override
  public int chainPosition(int event) {
    return events[WIDTH * event + POSITION];
  }

  @Override
  public int known(int event, int chain) {
    Stretch stretch = stretch(event);
    return stretch.chain == chain ? chainPosition(event) + 1 : stretch.others.get(chain);
  }

  @Override
  public int compare(int event, int op, int otherEvent, int otherOp) {
    int byLamport = Long.compare(lamport(event) + op, lamport(otherEvent) + otherOp);
    if (byLamport != 0 || event == otherEvent) {
      return byLamport;
    }
    int byPrefix = Long.compare(chainPrefixes[chain(event)], chainPrefixes[chain(otherEvent)]);
    int byAuthor = byPrefix != 0 ? byPrefix : author(event).compareTo(author(otherEvent));
    return byAuthor != 0 ? byAuthor : names.get(event).compareTo(names.get(otherEvent));
  }

  /** Returns a graph with the same events, which grows by itself; it shares their ops. */
  public EventGraph<O> copy() {
    EventGraph<O> copy = new EventGraph<>();
    copy.authors.putAll(authors);
    copy.names = names.copy();
    copy.passed.putAll(passed);
    copy.ops = ops.copy();
    copy.events = events.clone();
    copy.stretches = stretches.clone();
    copy.stretchCount = stretchCount;
    copy.chainAuthors.addAll(chainAuthors);
    copy.chainPrefixes = chainPrefixes.clone();
    copy.chainEnds = chainEnds.copy();
    copy.size = size;
    for (int event = 0; skipped != null && event < size; event++) {
      if (!counts(event)) {
        copy.skip(event);
      }
    }
    return copy;
  }
}
