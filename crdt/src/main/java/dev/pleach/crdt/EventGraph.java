package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.CidIndex;
import dev.pleach.crdt.internal.graph.Ints;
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
 * that stands on its {@code back} alone has the vector of {@code back}: it is shared, and a
 * sequential history costs a few words a block. Where branches meet, the vectors are joined,
 * sharing what they have in common ({@link VersionVector}). All walks are loops, so depth costs no
 * stack.
 *
 * <p>For one thread at a time.
 */
public final class EventGraph<O> implements Events<O> {
  private static final int[] NO_PARENTS = {};

  private final Map<AuthorId, AuthorId> authors = new HashMap<>();
  private final CidIndex names = new CidIndex();

  /** Of each block that is no event the events below it. */
  private final Map<Digest, int[]> passed = new HashMap<>();

  private final List<O> ops = new ArrayList<>();
  private final List<VersionVector> others = new ArrayList<>();
  private int[] opCounts = new int[16];
  private long[] lamports = new long[16];
  private int[] chains = new int[16];
  private int[] chainPositions = new int[16];
  private int[] backs = new int[16];
  private int[][] parents = new int[16][];

  /** By chain: its author, how many events it has, and the last of them. */
  private final List<AuthorId> chainAuthors = new ArrayList<>();

  private final Ints chainLengths = new Ints();
  private final Ints chainEnds = new Ints();
  private int size;

  /** The events that do not count; nothing while all do. */
  private @Nullable BitSet skipped;

  /** The last event of another chain than the last event's: writers mostly take turns. */
  private int lastElsewhere = -1;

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
    Optional<Cid> previous = block.back();
    int back = previous.isEmpty() || isPassed(previous.get()) ? -1 : require(previous.get());
    if (back < 0 || chainEnds.get(chains[back]) != back) {
      // Else nothing in the graph has this back, so the block is new.
      int known = names.find(block.cid());
      if (known >= 0) {
        return known;
      }
    }
    int[] above = passed.isEmpty() ? requireAll(block.parents()) : events(block, back);
    int event = size;
    grow();
    size++;
    names.add(block.cid());
    ops.add(op);
    opCounts[event] = block.opCount();
    lamports[event] = block.lamport();
    backs[event] = back;
    parents[event] = above;
    joinChain(event, back, block.author());
    others.add(past(event, back, above));
    if (!counts) {
      skip(event);
    }
    return event;
  }

  private void skip(int event) {
    BitSet events = skipped;
    if (events == null) {
      events = new BitSet();
      skipped = events;
    }
    events.set(event);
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
    int[] events = new int[links.size()];
    for (int i = 0; i < events.length; i++) {
      events[i] = require(links.get(i));
    }
    return events;
  }

  private int require(Cid link) {
    if (size > 0 && names.get(size - 1).equals(link)) {
      return size - 1;
    }
    if (lastElsewhere >= 0 && names.get(lastElsewhere).equals(link)) {
      return lastElsewhere;
    }
    int near = names.findNear(link);
    int event = near >= 0 ? near : names.find(link);
    if (event < 0) {
      throw new IllegalStateException("block " + link + " is not in the graph");
    }
    return event;
  }

  private void joinChain(int event, int back, AuthorId author) {
    boolean goesOn = back >= 0 && chainEnds.get(chains[back]) == back;
    int chain = goesOn ? chains[back] : chainAuthors.size();
    if (!goesOn) {
      chainAuthors.add(authors.computeIfAbsent(author, known -> known));
      chainLengths.add(0);
      chainEnds.add(event);
    }
    chains[event] = chain;
    chainPositions[event] = chainLengths.get(chain);
    chainLengths.set(chain, chainPositions[event] + 1);
    chainEnds.set(chain, event);
    if (event > 0 && chains[event - 1] != chain) {
      lastElsewhere = event - 1;
    }
  }

  /** What the event knows of other chains than its own. */
  private VersionVector past(int event, int back, int[] above) {
    VersionVector vector = VersionVector.EMPTY;
    if (back >= 0) {
      vector = others.get(back);
      if (chains[back] != chains[event]) {
        vector = vector.atLeast(chains[back], chainPositions[back] + 1);
      }
    }
    for (int parent : above) {
      vector = vector.join(others.get(parent));
      vector = vector.atLeast(chains[parent], chainPositions[parent] + 1);
    }
    return vector;
  }

  private void grow() {
    if (size == lamports.length) {
      int capacity = size + (size >> 1);
      opCounts = Arrays.copyOf(opCounts, capacity);
      lamports = Arrays.copyOf(lamports, capacity);
      chains = Arrays.copyOf(chains, capacity);
      chainPositions = Arrays.copyOf(chainPositions, capacity);
      backs = Arrays.copyOf(backs, capacity);
      parents = Arrays.copyOf(parents, capacity);
    }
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
    BitSet events = skipped;
    return events == null || !events.get(event);
  }

  @Override
  public int opCount(int event) {
    return opCounts[event];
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
    return chainAuthors.get(chains[event]);
  }

  @Override
  public long lamport(int event) {
    return lamports[event];
  }

  @Override
  public int parentCount(int event) {
    return parents[event].length + (backs[event] >= 0 ? 1 : 0);
  }

  @Override
  public int parent(int event, int index) {
    return index < parents[event].length ? parents[event][index] : backs[event];
  }

  @Override
  public boolean isAncestor(int ancestor, int event) {
    return ancestor != event && chainPositions[ancestor] < known(event, chains[ancestor]);
  }

  @Override
  public int chain(int event) {
    return chains[event];
  }

  @Override
  public int chainPosition(int event) {
    return chainPositions[event];
  }

  @Override
  public int known(int event, int chain) {
    return chains[event] == chain ? chainPositions[event] + 1 : others.get(event).get(chain);
  }

  @Override
  public int compare(int event, int op, int otherEvent, int otherOp) {
    int byLamport = Long.compare(lamports[event] + op, lamports[otherEvent] + otherOp);
    if (byLamport != 0 || event == otherEvent) {
      return byLamport;
    }
    int byAuthor = author(event).compareTo(author(otherEvent));
    return byAuthor != 0 ? byAuthor : names.get(event).compareTo(names.get(otherEvent));
  }

  /** Returns a graph with the same events, which grows by itself; it shares their ops. */
  public EventGraph<O> copy() {
    EventGraph<O> copy = new EventGraph<>();
    copy.authors.putAll(authors);
    for (int event = 0; event < size; event++) {
      copy.names.add(names.get(event));
    }
    copy.passed.putAll(passed);
    copy.ops.addAll(ops);
    copy.others.addAll(others);
    copy.opCounts = opCounts.clone();
    copy.lamports = lamports.clone();
    copy.chains = chains.clone();
    copy.chainPositions = chainPositions.clone();
    copy.backs = backs.clone();
    copy.parents = parents.clone();
    copy.chainAuthors.addAll(chainAuthors);
    for (int chain = 0; chain < chainAuthors.size(); chain++) {
      copy.chainLengths.add(chainLengths.get(chain));
      copy.chainEnds.add(chainEnds.get(chain));
    }
    copy.size = size;
    for (int event = 0; skipped != null && event < size; event++) {
      if (!counts(event)) {
        copy.skip(event);
      }
    }
    return copy;
  }
}
