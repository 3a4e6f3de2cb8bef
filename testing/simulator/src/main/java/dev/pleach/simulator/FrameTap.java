package dev.pleach.simulator;

import dev.pleach.port.PeerId;

/** Observes every frame when the frame is sent, including frames that are later lost. */
@FunctionalInterface
public interface FrameTap {
  /**
   * Observes one sent frame.
   *
   * @param nanos the virtual time
   * @param frame the frame, which must not be modified
   */
  void sent(long nanos, PeerId from, PeerId to, byte[] frame);
}
