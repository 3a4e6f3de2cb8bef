package org.teavm.classlib.java.net;

/**
 * Implements {@code InetSocketAddress} for a web page. A host name is mapped to the wildcard
 * address.
 */
public class TInetSocketAddress extends TSocketAddress {
  private final TInetAddress ip;
  private final int port;

  public TInetSocketAddress(TInetAddress ip, int port) {
    this.ip = ip;
    this.port = port;
  }

  public TInetSocketAddress(String host, int port) {
    TInetAddress found;
    try {
      found = TInetAddress.getByName(host);
    } catch (TUnknownHostException _) {
      found = TInetAddress.any();
    }
    this.ip = found;
    this.port = port;
  }

  public TInetAddress getAddress() {
    return ip;
  }

  public int getPort() {
    return port;
  }

  @Override
  public String toString() {
    return ip + ":" + port;
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof TInetSocketAddress
        && ip.equals(((TInetSocketAddress) o).ip)
        && port == ((TInetSocketAddress) o).port;
  }

  @Override
  public int hashCode() {
    return ip.hashCode() + port;
  }
}
