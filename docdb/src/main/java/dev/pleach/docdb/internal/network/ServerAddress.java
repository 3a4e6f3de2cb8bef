package dev.pleach.docdb.internal.network;

import dev.pleach.port.PeerAddress;

/**
 * The node and the hosting token in a string of the form {@code
 * NODE[/relay-token/TOKEN]/host-token/TOKEN}.
 */
public record ServerAddress(String node, String hostToken) {
  public static ServerAddress parse(String text) {
    String[] parts = text.strip().split("/host-token/", 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException(
          "the address contains no /host-token/: pass a token too, or copy the whole"
              + " address that 'pleach start --server' prints");
    }
    return new ServerAddress(withoutTokens(text).text(), parts[1]);
  }

  /**
   * Returns the address that is dialled, so that no token is stored in a replicator or appears in a
   * message.
   */
  public static PeerAddress withoutTokens(String text) {
    return new PeerAddress(text.strip().split("/(relay|host)-token/", 2)[0]);
  }

  /** Returns the node without the token. */
  @Override
  public String toString() {
    return node;
  }
}
