package dev.pleach.replica.internal.kernel.discovery;

import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.PeerAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The message in which a peer publishes its addresses under a topic. The encoding is a DAG-CBOR
 * list of the version (1) and a list of strings, the addresses at which the peer can be dialled. An
 * optional third item, 1, means that the peer requests no reply. Further items are reserved for
 * later versions. An empty address list means that the peer cannot be dialled or is leaving.
 *
 * @param requestsReply true if receivers that do not know the sender yet should reply with their
 *     own announcement
 */
record Announcement(List<PeerAddress> addresses, boolean requestsReply) {
  static final int ADDRESSES_MAX = 8;
  static final int BYTES_MAX = 16_384;

  private static final int VERSION = 1;
  private static final int NO_REPLY = 1;
  private static final int NESTING_MAX = 8;

  Announcement {
    if (addresses.size() > ADDRESSES_MAX) {
      // A device with many interfaces must still announce its addresses at relays.
      addresses =
          addresses.stream()
              .sorted(Comparator.comparing(address -> !address.text().contains("/p2p-circuit")))
              .toList();
    }
    addresses = addresses.stream().limit(ADDRESSES_MAX).toList();
  }

  byte[] encode() {
    return CborWriter.write(
        256,
        writer -> {
          writer.startList(requestsReply ? 2 : 3).int64(VERSION).startList(addresses.size());
          addresses.forEach(address -> writer.text(address.text()));
          writer.endList();
          if (!requestsReply) {
            writer.int64(NO_REPLY);
          }
          writer.endList();
        });
  }

  /**
   * Decodes an announcement from an untrusted peer. Returns empty if the bytes are not a valid
   * announcement.
   */
  static Optional<Announcement> decode(byte[] bytes) {
    return DagCbor.decodeOpen(bytes, BYTES_MAX, NESTING_MAX, Announcement::read).value();
  }

  private static Announcement read(CborReader reader) {
    reader.startList();
    reader.int64("version", VERSION, VERSION);
    List<PeerAddress> addresses = new ArrayList<>();
    reader.startList();
    while (!reader.atEnd() && addresses.size() < ADDRESSES_MAX) {
      addresses.add(new PeerAddress(reader.text("address", PeerAddress.CHARS_MAX)));
    }
    reader.skipToEndOfList();
    boolean requestsReply = reader.atEnd() || reader.int64("answer", 0, Long.MAX_VALUE) != NO_REPLY;

    reader.skipToEndOfList();
    return new Announcement(addresses, requestsReply);
  }
}
