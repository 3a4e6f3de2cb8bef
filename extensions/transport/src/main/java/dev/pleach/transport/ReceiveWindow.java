package dev.pleach.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Orders the received segments, drops duplicates, and reassembles the frames. Not thread-safe. */
final class ReceiveWindow {
  private final Map<Long, ByteBuffer> segments = new HashMap<>();
  private long highestPacket = -1;
  private long nextSequence;
  private ByteBuffer partial = ByteBuffer.allocate(Character.BYTES);
  private boolean isReadingLength = true;

  /** Accepts a packet, and returns the frames that the packet completes. */
  List<byte[]> accept(PacketCipher.Content content) {
    highestPacket = Math.max(highestPacket, content.packetNumber());
    long sequence = content.sequence();
    if (sequence >= nextSequence && sequence - nextSequence < SendWindow.SEGMENTS_MAX) {
      segments.putIfAbsent(sequence, content.segment());
    }
    List<byte[]> frames = new ArrayList<>();
    ByteBuffer segment = segments.remove(nextSequence);
    while (segment != null) {
      readFrames(segment, frames);
      segment = segments.remove(++nextSequence);
    }
    return frames;
  }

  private void readFrames(ByteBuffer segment, List<byte[]> frames) {
    while (segment.hasRemaining()) {
      byte[] part = new byte[Math.min(segment.remaining(), partial.remaining())];
      segment.get(part);
      if (!partial.put(part).hasRemaining()) {
        if (!isReadingLength) {
          frames.add(partial.array());
        }
        partial = ByteBuffer.allocate(isReadingLength ? partial.getChar(0) : Character.BYTES);
        isReadingLength = !isReadingLength;
      }
    }
  }

  Acknowledgement acknowledgement(long consumedBytes) {
    long bitmap = 0;
    for (long sequence : segments.keySet()) {
      bitmap |= 1L << (sequence - nextSequence);
    }
    return new Acknowledgement(highestPacket, nextSequence, bitmap, consumedBytes);
  }
}
