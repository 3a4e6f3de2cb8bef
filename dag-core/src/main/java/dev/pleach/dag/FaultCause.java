package dev.pleach.dag;

/** The categories of peer misbehaviour. */
public enum FaultCause {
  /** The peer sent malformed bytes. */
  GARBAGE,
  /** The peer sent blocks that violate a validation rule. */
  BAD_BLOCKS,
  /** The peer exceeded its flow-control credit or a quota. */
  FLOOD,
  /** The peer is silent, or its exchanges fail repeatedly. */
  STALLING,
  /** The peer announces blocks that it does not send. */
  FALSE_CLAIMS,
  /** The peer repeats the same request excessively. */
  REPETITION,
  /**
   * The peer sent messages for exchanges that do not exist, or sent this side's own messages back.
   */
  CONFUSION
}
