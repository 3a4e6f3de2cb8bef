package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.PeerId;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the application's predicate for valid peers. A peer is rejected if the predicate throws.
 */
public record PeerFilter(Predicate<PeerId> predicate) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFilter.class);

  public boolean accepts(PeerId peer) {
    try {
      return predicate.test(peer);
    } catch (RuntimeException e) {
      LOG.error("the peer filter failed for {}", peer, e);
      return false;
    }
  }
}
