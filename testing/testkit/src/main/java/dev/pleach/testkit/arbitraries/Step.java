package dev.pleach.testkit.arbitraries;

/**
 * One step in the script of a history.
 *
 * @param kind the action
 * @param replica the replica that performs the action
 * @param other the source replica of a pull; ignored for other kinds
 * @param change the change to write; ignored for a pull
 */
public record Step<S, O>(Kind kind, int replica, int other, Change<S, O> change) {
  /** The actions that a replica can perform. */
  public enum Kind {
    /** The replica writes a block that depends on all of its blocks. */
    WRITE,
    /** The replica receives all blocks of another replica. */
    PULL,
    /**
     * The replica equivocates: it writes another block with the same sequence number as its last
     * block.
     */
    FORK
  }

  @Override
  public String toString() {
    return switch (kind) {
      case WRITE -> replica + " writes " + change;
      case PULL -> replica + " pulls from " + other;
      case FORK -> replica + " forks " + change;
    };
  }
}
