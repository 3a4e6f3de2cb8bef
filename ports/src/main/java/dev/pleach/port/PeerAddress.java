package dev.pleach.port;

import dev.pleach.dag.JsonConvertible;

/**
 * The address at which a peer can be dialled, in the format of a transport, such as a multiaddr for
 * libp2p. {@link Transport#canDial} determines whether a transport supports the address.
 *
 * <p>The methods of a replica and of a database also accept a URL, such as {@code
 * wss://example.org/pleach} or {@code tcp://203.0.113.7:4001}, optionally followed by {@code
 * /p2p/ID}. They convert the URL to a multiaddr, unless a transport dials the URL itself.
 *
 * @param text the address, 1 to 1,024 characters
 */
public record PeerAddress(String text) implements JsonConvertible {
  /** The maximum length of an address, in characters. */
  public static final int CHARS_MAX = 1_024;

  /** Validates the length. */
  public PeerAddress {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "a peer address has 1 to " + CHARS_MAX + " characters, got " + text.length());
    }
  }

  @Override
  public String toString() {
    return text;
  }

  /** Returns the same string as {@link #toString}. */
  @Override
  public String toJsonValue() {
    return toString();
  }
}
