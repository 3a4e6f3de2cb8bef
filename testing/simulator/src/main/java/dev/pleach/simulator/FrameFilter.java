package dev.pleach.simulator;

import dev.pleach.port.PeerId;

/** Selects frames to drop, in addition to the frames that are lost at random. */
@FunctionalInterface
public interface FrameFilter {
  /** Returns true if the frame must be dropped. */
  boolean loses(PeerId from, PeerId to, byte[] frame);
}
