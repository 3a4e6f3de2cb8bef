package dev.pleach.adapter.webrtc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Optional;
import java.util.stream.Stream;

/** Skips a test, with a one-line reason, if WebRTC cannot work on this system. */
public final class WebRtcAssumptions {
  private WebRtcAssumptions() {}

  public static void assumeAvailable() {
    Optional<String> missing = WebRtcTransports.missing();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
    assumeTrue(
        hasNetwork(), "WebRTC skipped: no network interface but loopback, which it does not use");
  }

  private static boolean hasNetwork() {
    return addresses().findAny().isPresent();
  }

  /** Returns a local IPv4 address other than loopback, or skips the test if there is none. */
  static InetAddress ownAddress() {
    Optional<InetAddress> own = addresses().filter(Inet4Address.class::isInstance).findFirst();
    assumeTrue(own.isPresent(), "WebRTC skipped: this machine has no IPv4 address but loopback");
    return own.orElseThrow();
  }

  private static Stream<InetAddress> addresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(
              networkInterface -> {
                try {
                  return networkInterface.isUp() && !networkInterface.isLoopback();
                } catch (IOException e) {
                  return false;
                }
              })
          .flatMap(NetworkInterface::inetAddresses);
    } catch (IOException e) {
      return Stream.empty();
    }
  }
}
