package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * Simulates replicas and the sessions between them on a virtual clock. The same seed reproduces the
 * same run.
 */
final class SyncSimulation {
  static final long MILLI = 1_000_000L;
  static final long SECOND = 1_000 * MILLI;

  final Random random;
  long now = 1_000 * SECOND;
  long latency = 50 * MILLI;

  /** The time that each replica needs to process one received frame. */
  final Map<String, Long> frameCosts = new HashMap<>();

  /**
   * The additional delay with which each replica receives frames, which simulates a busy replica.
   */
  final Map<String, Long> extraDelays = new HashMap<>();

  double loss;
  double duplication;
  double reordering;
  long storeDelay;
  SessionOptions options = SessionOptions.DEFAULT;

  final Map<String, TestReplica> replicas = new LinkedHashMap<>();
  final List<Link> links = new ArrayList<>();
  final List<String> faults = new ArrayList<>();
  final List<Sent> log = new ArrayList<>();

  /** The number of times that each block was sent to each replica. */
  final Map<String, Map<Cid, Integer>> received = new HashMap<>();

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          (a, b) -> a.at != b.at ? Long.compare(a.at, b.at) : Long.compare(a.no, b.no));
  private long eventNo;

  /** The state that each replica retains about its single peer. */
  final Map<String, ScopeMemory> memories = new HashMap<>();

  record Sent(long at, String from, Message message, int bytes) {}

  private record Event(long at, long no, Runnable run) {}

  /** One connection, with a session at each end. */
  final class Link {
    final String[] names;
    final PeerSession[] sessions = new PeerSession[2];
    final FrameReassembler[] taps = {new FrameReassembler(), new FrameReassembler()};
    final long[] lastArrival = new long[2];
    private final long[] lastWake = new long[2];
    final List<SessionOutput> outputs = new ArrayList<>();

    /** The document of each exchange, as named in the messages. */
    final Map<Long, DocumentId> exchanged = new HashMap<>();

    boolean isUp = true;

    Link(String dialler, String listener) {
      names = new String[] {dialler, listener};
      for (int side = 0; side < 2; side++) {
        sessions[side] =
            new PeerSession(
                options,
                replica(side).peerKey(),
                replica(1 - side).peerKey(),
                side == 0,
                replica(side),
                random::nextLong,
                memories.getOrDefault(names[side], ScopeMemory.NONE));
      }
    }

    TestReplica replica(int side) {
      return replicas.get(names[side]);
    }

    PeerSession session(String name) {
      return sessions[names[0].equals(name) ? 0 : 1];
    }

    void start() {
      for (int side = 0; side < 2; side++) {
        sessions[side].start(now);
        drain(side);
      }
    }

    void disconnect() {
      isUp = false;
      links.remove(this);
    }

    void drain(int side) {
      Optional<SessionOutput> output = sessions[side].poll();
      for (int i = 0; output.isPresent(); i++) {
        if (i > 1_000_000) {
          throw new AssertionError("poll never returns empty");
        }
        perform(side, output.get());
        output = sessions[side].poll();
      }
    }

    private void perform(int side, SessionOutput output) {
      if (output instanceof SessionOutput.Send send) {
        transmit(side, send.frame());
      } else if (output instanceof SessionOutput.Deliver deliver) {
        schedule(storeDelay, () -> store(side, deliver.delivery()));
      } else if (output instanceof SessionOutput.WakeAt wake) {
        long number = ++lastWake[side];
        schedule(Math.max(0, wake.nanos() - now), () -> wake(side, number));
      } else if (output instanceof SessionOutput.PeerFault fault) {
        faults.add(names[side] + ": " + fault.reason());
      } else if (output instanceof SessionOutput.Close close) {
        faults.add(names[side] + " closes: " + close.reason());
        disconnect();
      } else {
        outputs.add(output);
      }
    }

    /** Runs the timer of a session, unless a later request has replaced the timer. */
    private void wake(int side, long number) {
      if (number == lastWake[side]) {
        input(side, () -> sessions[side].tick(now));
      }
    }

    private void input(int side, Runnable input) {
      if (isUp) {
        input.run();
        drain(side);
        replica(side).excludeCorrupt();
      }
    }

    private void transmit(int side, byte[] frame) {

      tap(side, frame);
      if (random.nextDouble() < loss) {
        return;
      }
      int copies = random.nextDouble() < duplication ? 2 : 1;
      for (int i = 0; i < copies; i++) {
        String to = names[1 - side];
        long at = now + latency + extraDelays.getOrDefault(to, 0L);
        at = Math.max(at, lastArrival[side] + frameCosts.getOrDefault(to, Long.MIN_VALUE / 2));
        if (random.nextDouble() < reordering) {
          at += (long) (random.nextDouble() * 3 * latency);
        } else if (reordering == 0) {
          at = Math.max(at, lastArrival[side]);
        }
        lastArrival[side] = at;
        schedule(
            at - now, () -> input(1 - side, () -> sessions[1 - side].frame(frame.clone(), now)));
      }
    }

    private void tap(int side, byte[] frame) {
      FrameCodec.Frame read = FrameCodec.read(frame).orThrow();
      Optional<byte[]> message = taps[side].accept(read).orThrow();
      message.ifPresent(
          bytes -> {
            Message decoded = MessageCodec.decode(bytes).orThrow();
            log.add(new Sent(now, names[side], decoded, bytes.length + 4));
            count(names[1 - side], exchanged, decoded);
          });
    }

    private void store(int side, Delivery delivery) {
      input(
          side,
          () -> {
            List<SignedBlock> added = new ArrayList<>();
            DeliveryResult result = replica(side).ingest(delivery, added);
            sessions[side].stored(result, now);
            relay(names[side], this, delivery.document(), added);
          });
    }
  }

  SyncSimulation(long seed) {
    random = new Random(seed);
  }

  TestReplica replica(String name) {
    return replicas.computeIfAbsent(name, any -> new TestReplica(TestReplica.keyOf(name)));
  }

  Link connect(String dialler, String listener) {
    replica(dialler);
    replica(listener);
    Link link = new Link(dialler, listener);
    links.add(link);
    link.start();
    return link;
  }

  /** Writes a block at a replica and notifies the sessions of the replica. */
  SignedBlock write(String name, TestScope scope, DocumentName document, int payload) {
    SignedBlock signed = replica(name).write(scope, document, payload);
    relay(name, null, document.documentId(), List.of(signed));
    return signed;
  }

  private void relay(String name, Link origin, DocumentId document, List<SignedBlock> blocks) {
    if (blocks.isEmpty()) {
      return;
    }
    List<SignedBlock> sorted = new ArrayList<>(blocks);
    sorted.sort(java.util.Comparator.comparing(SignedBlock::block, Block.TOPOLOGICAL));
    for (Link link : List.copyOf(links)) {
      for (int side = 0; side < 2; side++) {
        if (link != origin && link.names[side].equals(name)) {
          int at = side;
          link.input(side, () -> link.sessions[at].appended(document, sorted, now));
        }
      }
    }
  }

  private void count(String to, Map<Long, DocumentId> exchanged, Message message) {
    if (message instanceof Message.DocOpen open) {
      exchanged.put(open.xid(), open.document());
    } else if (message instanceof Message.Pack pack) {
      pack.document().ifPresent(document -> exchanged.put(pack.xid(), document));
      count(to, PackBody.of(pack).read(exchanged.get(pack.xid())).orThrow());
    } else if (message instanceof Message.Push push) {
      count(to, PackBody.of(push).read(push.document()).orThrow());
    }
  }

  private void count(String to, List<PackRecord> records) {
    for (PackRecord record : records) {
      received
          .computeIfAbsent(to, any -> new HashMap<>())
          .merge(record.block().orThrow().cid(), 1, Integer::sum);
    }
  }

  void schedule(long delay, Runnable run) {
    events.add(new Event(now + delay, eventNo++, run));
  }

  /** Runs the simulation for the given time. */
  void run(long nanos) {
    long end = now + nanos;
    while (!events.isEmpty() && events.peek().at <= end) {
      step();
    }
    now = end;
  }

  /**
   * Runs the simulation until all sessions are idle, and fails if that takes longer than the given
   * time.
   */
  void runUntilIdle(long nanosMax) {
    long end = now + nanosMax;
    while (!isIdle() || !events.isEmpty() && events.peek().at <= now + 4 * latency) {
      if (events.isEmpty() || events.peek().at > end) {
        throw new AssertionError("not idle after " + nanosMax / MILLI + " ms");
      }
      step();
    }
  }

  private void step() {
    Event event = events.remove();
    now = Math.max(now, event.at);
    event.run.run();
  }

  private boolean isIdle() {
    return links.stream().allMatch(l -> l.sessions[0].isIdle() && l.sessions[1].isIdle());
  }

  /** Returns the total size of the messages of the given types, including framing. */
  long bytesOf(int... types) {
    return log.stream()
        .filter(sent -> java.util.Arrays.stream(types).anyMatch(t -> t == sent.message().type()))
        .mapToLong(Sent::bytes)
        .sum();
  }

  List<Integer> typesSent() {
    return log.stream().map(sent -> sent.message().type()).toList();
  }

  /**
   * Returns the number of times that a block was sent to a replica that had already been sent the
   * block.
   */
  long duplicates() {
    return received.values().stream()
        .flatMap(counts -> counts.values().stream())
        .mapToLong(count -> count - 1)
        .sum();
  }
}
