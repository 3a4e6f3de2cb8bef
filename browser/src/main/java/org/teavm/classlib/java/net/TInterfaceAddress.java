package org.teavm.classlib.java.net;

/** A stub of {@code InterfaceAddress}, which TeaVM's class library lacks. */
public class TInterfaceAddress {
  public TInetAddress getAddress() {
    return null;
  }

  public short getNetworkPrefixLength() {
    return 0;
  }
}
