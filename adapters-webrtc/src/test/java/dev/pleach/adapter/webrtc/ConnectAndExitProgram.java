package dev.pleach.adapter.webrtc;

import java.util.List;

/** A program that connects two peers, closes them and then returns from {@code main}. */
final class ConnectAndExitProgram {
  private ConnectAndExitProgram() {}

  /** Connects and closes the peers twice, and prints a line each time. */
  public static void main(String[] arguments) {
    FakeSignallingServer hub = new FakeSignallingServer();
    for (int i = 0; i < 2; i++) { // The second round starts new native threads.
      try (RecordingPeer alice = new RecordingPeer(1, hub);
          RecordingPeer bob = new RecordingPeer(2, List.of(hub), WebRtcOptions.defaults())) {
        bob.connect(alice);
      }
      System.out.println("met");
    }
  }
}
