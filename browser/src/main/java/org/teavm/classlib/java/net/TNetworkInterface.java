package org.teavm.classlib.java.net;

import dev.pleach.browser.page.PageNetwork;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * Implements {@code NetworkInterface} as a single interface, whose address changes with the
 * network.
 */
public class TNetworkInterface {
  public static Enumeration<TNetworkInterface> getNetworkInterfaces() throws TSocketException {
    return Collections.enumeration(List.of(new TNetworkInterface()));
  }

  public Enumeration<InetAddress> getInetAddresses() {
    return Collections.enumeration(List.of(PageNetwork.address()));
  }

  public List<TInterfaceAddress> getInterfaceAddresses() {
    return List.of();
  }
}
