package dev.pleach.transport;

/**
 * The state of a receiver, which every DATA packet contains.
 *
 * @param highestPacket the highest packet number that has arrived, or -1
 * @param nextSegment the sequence number of the first missing segment
 * @param bitmap has bit {@code i} set if segment {@code nextSegment + i} has arrived
 * @param consumedBytes the total length of the frames that the application has consumed
 */
record Acknowledgement(long highestPacket, long nextSegment, long bitmap, long consumedBytes) {
  boolean includes(long sequence) {
    long offset = sequence - nextSegment;
    return offset < 0 || (offset < Long.SIZE && ((bitmap >>> offset) & 1) != 0);
  }
}
