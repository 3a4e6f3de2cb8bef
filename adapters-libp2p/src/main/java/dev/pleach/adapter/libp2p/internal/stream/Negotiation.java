package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * Runs one multistream-select 1.0.0 negotiation, in which both sides agree on the protocol of a
 * connection or stream.
 *
 * <p>Each message is a length-prefixed line, {@code LP(text ‖ newline)}. The dialer sends the
 * header and its first proposal together. The listener responds to each proposal by echoing it or
 * with {@code na}. Bytes after the agreed message are left in the input, because they belong to the
 * negotiated protocol. Not thread-safe.
 */
public final class Negotiation {
  /** The maximum size of a message, including the newline. */
  static final int MESSAGE_BYTES_MAX = 1_024;

  /** The maximum number of proposals that are sent or answered in one negotiation. */
  static final int PROPOSALS_MAX = 16;

  private static final String HEADER = "/multistream/1.0.0";
  private static final byte[] HEADER_BYTES = line(HEADER);
  private static final String NOT_AVAILABLE = "na";
  private static final int PREFIX_BYTES_MAX = 2;

  private final boolean dialer;
  private final Queue<String> proposals;
  private final Predicate<String> supported;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteBuffer buffer = ByteBuffer.allocate(PREFIX_BYTES_MAX + MESSAGE_BYTES_MAX);
  private int headerBytesRead;
  private int proposalsSeen;
  private Optional<String> agreed = Optional.empty();

  private Negotiation(boolean dialer, List<String> proposals, Predicate<String> supported) {
    this.dialer = dialer;
    this.proposals = new ArrayDeque<>(proposals);
    this.supported = supported;
  }

  /**
   * Creates the dialer's side. Requires at least one proposal; the proposals are in order of
   * preference.
   */
  public static Negotiation dialer(List<String> proposals) {
    if (proposals.isEmpty() || proposals.size() > PROPOSALS_MAX) {
      throw new IllegalArgumentException(proposals.size() + " proposals");
    }
    Negotiation negotiation = new Negotiation(true, proposals, _ -> false);
    negotiation.send(HEADER);
    negotiation.send(proposals.get(0));
    return negotiation;
  }

  public static Negotiation listener(Predicate<String> supported) {
    return new Negotiation(false, List.of(), supported);
  }

  /** Returns the agreed protocol, if any. After agreement, no more input is consumed. */
  public Optional<String> agreed() {
    return agreed;
  }

  /** Returns the bytes to send now, or an empty array if there are none. */
  public byte[] poll() {
    byte[] bytes = out.toByteArray();
    out.reset();
    return bytes;
  }

  /**
   * Consumes the input up to the end of the agreed message, or all input if there is no agreement
   * yet.
   */
  public void receive(ByteBuffer in) throws WireFault {
    readHeader(in);
    while (agreed.isEmpty() && headerBytesRead == HEADER_BYTES.length) {
      Optional<String> message = next(in);
      if (message.isEmpty()) {
        return;
      }
      handleMessage(message.get());
    }
  }

  /**
   * Compares the header byte by byte, so that a peer with another protocol is detected at its first
   * wrong byte.
   */
  private void readHeader(ByteBuffer in) throws WireFault {
    while (headerBytesRead < HEADER_BYTES.length && in.hasRemaining()) {
      if (in.get() != HEADER_BYTES[headerBytesRead++]) {
        throw WireFault.malformed(
            "multistream: the first message is not the header; does its address end in /ws?");
      }
      if (headerBytesRead == HEADER_BYTES.length && !dialer) {
        send(HEADER);
      }
    }
  }

  private void handleMessage(String message) throws WireFault {
    if (!dialer) {
      respond(message);
    } else if (message.equals(proposals.peek())) {
      agreed = Optional.of(message);
    } else if (message.equals(NOT_AVAILABLE)) {
      proposeNext();
    } else {
      throw WireFault.malformed("multistream: the answer is neither the proposal nor 'na'");
    }
  }

  private void proposeNext() throws WireFault {
    String refused = String.valueOf(proposals.poll());
    String next = proposals.peek();
    if (next == null) {
      throw new WireFault(WireFault.Kind.UNSUPPORTED, "the peer does not support " + refused);
    }
    send(next);
  }

  private void respond(String proposal) throws WireFault {
    if (++proposalsSeen > PROPOSALS_MAX) {
      throw WireFault.tooMany("multistream proposals", PROPOSALS_MAX);
    }
    if (supported.test(proposal)) {
      agreed = Optional.of(proposal);
      send(proposal);
    } else {
      send(NOT_AVAILABLE);
    }
  }

  private void send(String message) {
    Backports.writeBytes(out, line(message));
  }

  private static byte[] line(String message) {
    return Varint.prefixed((message + '\n').getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Assembles one message byte by byte from fragments of any size, and returns the message without
   * its newline.
   */
  private Optional<String> next(ByteBuffer in) throws WireFault {
    while (in.hasRemaining()) {
      buffer.put(in.get());
      ByteBuffer buffered = buffer.duplicate().flip();
      long length = Varint.tryRead(buffered);
      if (length == Varint.INCOMPLETE) {
        if (buffer.position() >= PREFIX_BYTES_MAX) {
          throw WireFault.malformed("multistream: the length has more than 2 bytes");
        }
      } else if (length > MESSAGE_BYTES_MAX) {
        throw WireFault.tooLarge("multistream message", length, MESSAGE_BYTES_MAX);
      } else if (buffered.remaining() == length) {
        buffer.clear();
        return Optional.of(text(buffered));
      }
    }
    return Optional.empty();
  }

  private static String text(ByteBuffer message) throws WireFault {
    byte[] bytes = new byte[message.remaining()];
    message.get(bytes);
    if (bytes.length == 0 || bytes[bytes.length - 1] != '\n') {
      throw WireFault.malformed("multistream: message without newline");
    }
    return new String(bytes, 0, bytes.length - 1, StandardCharsets.UTF_8);
  }
}
