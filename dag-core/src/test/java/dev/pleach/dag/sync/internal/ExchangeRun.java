package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.SessionPair.Sent;
import dev.pleach.dag.sync.internal.SessionPair.Side;
import dev.pleach.dag.sync.internal.pack.PackBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Syncs one pair of graphs in one order of the inputs, and checks the laws of the head exchange.
 * Every DIGEST message is dropped, so no later comparison can repair a mistake.
 */
final class ExchangeRun {
  static final DocumentName NAME =
      new TestReplica.TestScope(TestReplica.secretOf("tasks")).name("doc");
  static final DocumentId DOCUMENT = NAME.documentId();

  /** With this payload, each block has its own pack, so other inputs can come between blocks. */
  static final int PAYLOAD_BYTES = 500;

  private static final SessionOptions OPTIONS = SessionOptions.DEFAULT.withPackBytesMax(1_024);
  private static final int TIMERS_MAX = 40;
  private static final int INPUTS_MAX = 200;

  /** The event that starts the sync. */
  enum Start {
    A_OPENS,
    BOTH_OPEN,
    HANDSHAKE
  }

  /** The failure that may occur at any point of a run. Only reordering occurs more than once. */
  enum Fault {
    NONE,
    LOST_CONNECTION,
    A_REFUSES,
    B_REFUSES,
    A_REMOVES,
    B_REMOVES,
    REORDERING
  }

  enum Action {
    RECEIVE,
    STORE,
    REFUSE,
    REMOVE,
    RECONNECT,
    TIMER
  }

  /** An input of a side, or of both sides if the side is empty. The index refers to the inbox. */
  record Input(String side, Action action, int index) {
    /** Returns true if both orders of the two inputs have the same result. */
    boolean commutesWith(Input other) {
      return !side.isEmpty() && !other.side.isEmpty() && !side.equals(other.side);
    }

    @Override
    public String toString() {
      return side + (side.isEmpty() ? "" : ":") + action + (index == 0 ? "" : index);
    }
  }

  private final GraphPair graphs;
  private final Start start;
  private final Fault fault;
  private final Set<Cid> union;
  private final SessionPair pair = new SessionPair(OPTIONS);

  /** The blocks that each side had when the current attempt began, or has been sent since. */
  private final Map<Side, Set<Cid>> supplied = new HashMap<>();

  private final Map<Side, Set<Cid>> initial = new HashMap<>();
  private final List<Input> inputs = new ArrayList<>();
  private int checkedMessages;
  private int lastBlockTrips;
  private int lastMessageTrips;
  private int timers;
  private boolean hasFailed;

  ExchangeRun(GraphPair graphs, List<SignedBlock> blocks, Start start, Fault fault) {
    this.graphs = graphs;
    this.start = start;
    this.fault = fault;
    this.union = blocks.stream().map(signed -> signed.block().cid()).collect(Collectors.toSet());
    pair.dropped = message -> message instanceof Message.ScopeDigests;
    if (start != Start.HANDSHAKE) {
      pair.connect();
      pair.runUntilQuiescent();
      pair.log.clear();
    }
    for (Side side : pair.sides) {
      for (int i = 0; i < blocks.size(); i++) {
        if (graphs.nodes().get(i).sides().contains(side.name)) {
          side.replica.store(side.scope, NAME, blocks.get(i));
        }
      }
      initial.put(side, blocksOf(side));
    }
    beginAttempt();
    if (start == Start.HANDSHAKE) {
      pair.connect();
    } else {
      open(start == Start.A_OPENS ? List.of(pair.a) : pair.sides);
    }
  }

  private void open(List<Side> initiators) {
    initiators.forEach(side -> side.session().wish(DOCUMENT, pair.now));
    pair.now += 200 * SyncSimulation.MILLI;
    initiators.forEach(Side::tick);
  }

  private Set<Cid> blocksOf(Side side) {
    return side.replica.find(DOCUMENT).map(it -> Set.copyOf(it.cids())).orElse(Set.of());
  }

  private void beginAttempt() {
    pair.sides.forEach(side -> supplied.put(side, new HashSet<>(blocksOf(side))));
    lastBlockTrips = 0;
    lastMessageTrips = 0;
  }

  /** Returns the inputs that can come next, or an empty list if the run has ended. */
  List<Input> nextInputs() {
    List<Input> next = new ArrayList<>();
    if (pair.isQuiescent()) {
      return needsTimer() ? List.of(new Input("", Action.TIMER, 0)) : next;
    }
    for (Side side : pair.sides) {
      int arrivals = fault == Fault.REORDERING ? side.inbox.size() : Math.min(1, side.inbox.size());
      for (int i = 0; i < arrivals; i++) {
        next.add(new Input(side.name, Action.RECEIVE, i));
      }
      if (side.hasDelivery()) {
        next.add(new Input(side.name, Action.STORE, 0));
      }
      if (!hasFailed && side.hasDelivery() && isFault(side, "_REFUSES")) {
        next.add(new Input(side.name, Action.REFUSE, 0));
      }
      if (!hasFailed && isFault(side, "_REMOVES")) {
        next.add(new Input(side.name, Action.REMOVE, 0));
      }
      if (!side.inbox.isEmpty() && fault != Fault.REORDERING && fault != Fault.LOST_CONNECTION) {
        // No input of the peer changes the choices of this side, so the peer's inputs can wait.
        next.removeIf(input -> !input.side().equals(side.name));
        break;
      }
    }
    if (!hasFailed && fault == Fault.LOST_CONNECTION) {
      next.add(new Input("", Action.RECONNECT, 0));
    }
    // A new attempt starts from another pair of graphs, whose orders are a case of their own.
    boolean isNewAttempt = timers > 0 || (hasFailed && fault == Fault.LOST_CONNECTION);
    return isNewAttempt ? next.subList(0, 1) : next;
  }

  private boolean isFault(Side side, String suffix) {
    return fault.name().equals(side.name + suffix);
  }

  private boolean isRemoved(Side side) {
    return hasFailed && isFault(side, "_REMOVES");
  }

  /** Returns true if a message has overtaken another one, which no transport may allow. */
  private boolean isReordered() {
    return hasFailed && fault == Fault.REORDERING;
  }

  /** Returns true if a fault has left work that only a timeout or a back-off can resume. */
  private boolean needsTimer() {
    if (!hasFailed || fault == Fault.LOST_CONNECTION) {
      return false;
    }
    boolean isRemoval = isRemoved(pair.a) || isRemoved(pair.b);
    return pair.sides.stream()
        .anyMatch(side -> !side.session().isIdle() || !(isRemoval || blocksOf(side).equals(union)));
  }

  /** Returns the inputs so far. */
  List<Input> inputs() {
    return inputs;
  }

  /** Returns the messages so far, one in each line. */
  String messages() {
    return pair.log.stream()
        .map(sent -> sent.from().name + " " + sent.trips() + " " + sent.message())
        .collect(Collectors.joining("\n"));
  }

  /** Applies an input, and checks the laws that hold at all times. */
  void apply(Input input) {
    inputs.add(input);
    Side side = input.side().equals("A") ? pair.a : pair.b;
    int outputs = side.outputs.size();
    switch (input.action()) {
      case RECEIVE -> side.receive(input.index());
      case STORE -> side.store();
      case REFUSE -> side.refuse();
      case REMOVE -> side.scope.erase(DOCUMENT);
      case RECONNECT -> {
        beginAttempt();
        pair.connect();
      }
      case TIMER -> {
        timers++;
        beginAttempt();
        pair.fireNextTimer();
      }
    }
    hasFailed |= input.index() > 0 || input.action().compareTo(Action.STORE) > 0;
    require(inputs.size() <= INPUTS_MAX && timers <= TIMERS_MAX, "the sync ends");
    pair.log.subList(checkedMessages, pair.log.size()).forEach(this::checkMessage);
    checkedMessages = pair.log.size();
    for (SessionOutput output : side.outputs.subList(outputs, side.outputs.size())) {
      if (output instanceof SessionOutput.DocumentInSync inSync && !isRemoved(side.peer())) {
        require(
            blocksOf(side.peer()).containsAll(inSync.heads().heads()),
            "a side reports a document as in sync only if the peer has the heads");
      }
    }
  }

  private void checkMessage(Sent sent) {
    lastMessageTrips = Math.max(lastMessageTrips, sent.trips());
    if (sent.message() instanceof Message.Pack pack) {
      for (PackRecord record : PackBody.of(pack).read(DOCUMENT).orThrow()) {
        boolean isNew = supplied.get(sent.from().peer()).add(record.block().orThrow().cid());
        require(isNew || isReordered(), "no block is sent twice, or to a side that has the block");
        require(!isRemoved(sent.from()), "no block of a removed document is sent");
        lastBlockTrips = Math.max(lastBlockTrips, sent.trips());
      }
    }
  }

  /** Checks the laws that hold at the end of a run. */
  void checkResult() {
    for (Side side : pair.sides) {
      require(side.session().isIdle(), "no exchange remains open");
      require(count(side, SessionOutput.PeerFault.class) == 0, "no side reports a fault");
      if (isRemoved(side)) {
        require(blocksOf(side).isEmpty(), "a removed document stays absent");
      } else if (isRemoved(side.peer())) {
        require(blocksOf(side).containsAll(initial.get(side)), "the other side keeps its blocks");
      } else {
        require(blocksOf(side).equals(union), "both sides have the union of the graphs");
      }
      if (!hasFailed || fault == Fault.LOST_CONNECTION) {
        require(count(side, SessionOutput.ExchangeFailed.class) == 0, "no exchange fails");
      }
      if (!hasFailed && start != Start.HANDSHAKE) {
        require(count(side, SessionOutput.DocumentInSync.class) > 0, "both sides report success");
      }
    }
    if (!isReordered()) {
      checkTrips();
    }
  }

  /**
   * Checks the round trips of the last attempt. The responder's blocks take the second trip and the
   * initiator's blocks the third. A fork adds one round trip, and so does the handshake with the
   * list of the scope. At most one round trip of DONE messages follows.
   */
  private void checkTrips() {
    int limit = graphs.hasFork() ? 5 : 3;
    if (start == Start.HANDSHAKE || (hasFailed && fault == Fault.LOST_CONNECTION)) {
      limit += 2;
    } else if (start == Start.A_OPENS && !hasFailed && !graphs.hasOwnBlock("A")) {
      limit = graphs.hasOwnBlock("B") ? 2 : 1;
    }
    require(lastBlockTrips <= limit, "all blocks arrive within " + limit + " trips");
    require(lastMessageTrips <= limit + 2, "the sync ends within " + (limit + 2) + " trips");
  }

  private static long count(Side side, Class<?> type) {
    return side.outputs.stream().filter(type::isInstance).count();
  }

  private static void require(boolean condition, String law) {
    if (!condition) {
      throw new AssertionError("violated law: " + law);
    }
  }
}
