package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.sync.internal.FrameCodec;
import dev.pleach.dag.sync.internal.Message;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reassembles messages from fragments, which may arrive in any order.
 *
 * <p>At most {@link #PARTIAL_MAX} messages are partially received at a time; a further message
 * evicts the oldest. Eviction never happens on an ordered channel. On a lossy channel, it discards
 * a message that would not be completed anyway.
 */
public final class FrameReassembler {
  /** The maximum number of partially received messages. */
  public static final int PARTIAL_MAX = 8;

  /**
   * The number of completed message numbers that are retained so that late duplicates are ignored.
   */
  private static final int FINISHED_MAX = 64;

  private final Map<Long, Partial> partials = new LinkedHashMap<>();
  private final Deque<Long> finished = new ArrayDeque<>();

  /**
   * Adds a frame. Returns the message that the frame completes, if any, or the reason for rejecting
   * the frame.
   */
  public Decoded<Optional<byte[]>> accept(FrameCodec.Frame frame) {
    if (frame.kind() == FrameCodec.KIND_WHOLE) {
      return new Decoded.Ok<>(Optional.of(frame.bytes()));
    }
    if (finished.contains(frame.message())) {
      return new Decoded.Ok<>(Optional.empty());
    }
    Partial partial = partialOf(frame.message());
    Optional<String> refusal = partial.add(frame);
    if (refusal.isPresent()) {
      partials.remove(frame.message());
      return new Decoded.Bad<>(refusal.get());
    }
    return new Decoded.Ok<>(partial.isComplete() ? Optional.of(finish(frame)) : Optional.empty());
  }

  public int partialCount() {
    return partials.size();
  }

  private Partial partialOf(long message) {
    if (!partials.containsKey(message) && partials.size() == PARTIAL_MAX) {
      partials.remove(partials.keySet().iterator().next());
    }
    return partials.computeIfAbsent(message, _ -> new Partial());
  }

  private byte[] finish(FrameCodec.Frame frame) {
    Partial partial = partials.remove(frame.message());
    finished.addLast(frame.message());
    if (finished.size() > FINISHED_MAX) {
      finished.removeFirst();
    }
    return partial == null ? new byte[0] : partial.join();
  }

  private static final class Partial {
    private final Map<Integer, byte[]> fragments = new TreeMap<>();
    private int length;
    private int count = Integer.MAX_VALUE;

    Optional<String> add(FrameCodec.Frame frame) {
      if (frame.bytes().length == 0) {
        return Optional.of("an empty fragment");
      }
      if (fragments.putIfAbsent(frame.index(), frame.bytes()) != null) {
        return Optional.empty();
      }
      length += frame.bytes().length;
      if (frame.isLast()) {
        count = frame.index() + 1;
      }
      if (length > Message.BYTES_MAX) {
        return Optional.of("a message of more than " + Message.BYTES_MAX + " bytes");
      }
      return fragments.size() > count ? Optional.of("a fragment after the last") : Optional.empty();
    }

    boolean isComplete() {
      return fragments.size() == count;
    }

    byte[] join() {
      ByteArrayOutputStream out = new ByteArrayOutputStream(length);
      fragments.values().forEach(bytes -> Backports.writeBytes(out, bytes));
      return out.toByteArray();
    }
  }
}
