package dev.pleach.adapter.webrtc;

import java.util.List;

/** A program that connects two peers, closes them and then returns from {@code main}. */
final class MeetsAndReturns {
  private MeetsAndReturns() {}

  /** Connects and closes the peers twice, and prints a line each time. */
  public static void main(String[] arguments) {
    SignalHub hub = new SignalHub();
    for (int i = 0; i < 2; i++) { // The second round starts new native threads.
      try (Party alice = new Party(1, hub);
          Party bob = new Party(2, List.of(hub), WebRtcOptions.defaults())) {
        bob.connect(alice);
      }
      System.out.println("met");
    }
  }
}
