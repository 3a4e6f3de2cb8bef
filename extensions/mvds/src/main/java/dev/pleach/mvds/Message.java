package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import java.time.Instant;
import java.util.List;

/**
 * A group message as it is delivered to the application.
 *
 * @param id the message id, which is the same on every device
 * @param sender the author, regardless of which peer forwarded the message; may be this peer
 * @param number the position in the group's log on this device, counted from 1 without gaps; 0 for
 *     an ephemeral message
 * @param time the time at which the message was written, by the sender's clock
 * @param parents the ids of the latest messages that the sender had seen
 * @param body the content
 */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
public record Message(
    Digest id, PeerId sender, long number, Instant time, List<Digest> parents, byte[] body) {
  /** Copies the list. */
  public Message {
    parents = List.copyOf(parents);
  }
}
