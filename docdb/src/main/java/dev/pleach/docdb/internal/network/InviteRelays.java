package dev.pleach.docdb.internal.network;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.RelayAddress;
import java.util.List;
import java.util.Optional;

/** Reads the relays from the peer addresses of an invite, as specified in docs/spec/invites.md. */
public final class InviteRelays {
  private static final String CIRCUIT = "/p2p-circuit/";

  private InviteRelays() {}

  /**
   * Returns true if an entry is the address of a relay with a token, which is not dialled as a
   * peer.
   */
  public static boolean hasToken(PeerAddress entry) {
    return entry.text().contains("/relay-token/");
  }

  public static List<PeerAddress> withoutTokens(List<PeerAddress> entries) {
    return entries.stream().filter(entry -> !hasToken(entry)).toList();
  }

  /** Returns the relay that an entry names. Returns empty for a direct or invalid address. */
  static Optional<RelayAddress> relayOf(PeerAddress entry) {
    if (!hasToken(entry) && !entry.text().contains(CIRCUIT)) {
      return Optional.empty();
    }
    try {
      return Optional.of(RelayAddress.parse(entry.text().split(CIRCUIT, 2)[0]));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
