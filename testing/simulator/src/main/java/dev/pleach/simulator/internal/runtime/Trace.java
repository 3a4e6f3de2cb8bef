package dev.pleach.simulator.internal.runtime;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

/**
 * Records all network events in a running hash, and retains the most recent events as text.
 *
 * <p>Each hashed record has this layout: the kind (1 byte: 0 sent, 1 connected, 2 closed), the
 * virtual nanoseconds (8 bytes, big-endian), the key of the first peer (32 bytes), the key of the
 * second peer (32 bytes), the length of the data (4 bytes), and the data (a frame, or the UTF-8
 * text of a close reason).
 */
public final class Trace {
  private static final int TAIL_MAX = 60;
  private static final int HEADER_BYTES = 1 + Long.BYTES + 32 + 32 + Integer.BYTES;

  private final MessageDigest hash = newSha256();
  private final Deque<Event> tail = new ArrayDeque<>();

  public void sent(long nanos, PeerId from, PeerId to, byte[] frame) {
    record(0, nanos, from, to, frame);
    addToTail(nanos, from, to, "sends " + frame.length + " bytes to");
  }

  public void connected(long nanos, PeerId self, PeerId remote) {
    record(1, nanos, self, remote, new byte[0]);
    addToTail(nanos, self, remote, "is connected to");
  }

  public void closed(long nanos, PeerId self, PeerId remote, String reason) {
    record(2, nanos, self, remote, reason.getBytes(StandardCharsets.UTF_8));
    addToTail(nanos, self, remote, "is disconnected (" + reason + ") from");
  }

  private void record(int kind, long nanos, PeerId first, PeerId second, byte[] bytes) {
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES)
            .put((byte) kind)
            .putLong(nanos)
            .put(first.key().bytes())
            .put(second.key().bytes())
            .putInt(bytes.length);
    hash.update(header.array());
    hash.update(bytes);
  }

  /**
   * Retains an event without formatting it, because most events are evicted before anyone reads
   * them.
   */
  private void addToTail(long nanos, PeerId first, PeerId second, String description) {
    if (tail.size() == TAIL_MAX) {
      tail.removeFirst();
    }
    tail.addLast(new Event(nanos, first, second, description));
  }

  private record Event(long nanos, PeerId first, PeerId second, String description) {
    String text() {
      return String.format(
          Locale.ROOT,
          "%14.6f ms %s %s %s",
          nanos / 1e6,
          shortName(first),
          description,
          shortName(second));
    }
  }

  private static String shortName(PeerId peer) {
    String text = peer.toString();
    return text.substring(text.length() - 6);
  }

  public Digest hash() {
    try {
      return Digest.of(((MessageDigest) hash.clone()).digest());
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's SHA-256 digest must be cloneable", e);
    }
  }

  public List<String> tail() {
    return tail.stream().map(Event::text).toList();
  }

  private static MessageDigest newSha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must offer SHA-256", e);
    }
  }
}
