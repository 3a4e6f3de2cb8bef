package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.function.Predicate;

/**
 * Applies the application's predicate for valid peers. A peer is rejected if the predicate throws.
 */
public record PeerFilter(Predicate<PeerId> predicate) {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(PeerFilter.class);

  public boolean accepts(PeerId peer) {
    try {
      return predicate.test(peer);
    } catch (RuntimeException e) {
      WARNINGS.error("the peer filter failed for " + peer, e);
      return false;
    }
  }
}
