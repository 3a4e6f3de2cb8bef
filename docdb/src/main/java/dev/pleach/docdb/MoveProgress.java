package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;

/**
 * The progress of one database during {@link Hosting#move}.
 *
 * @param documents the number of documents that the new host has confirmed in this step, including
 *     those of the metadata
 * @param attachments the number of attachments that the new host has confirmed in this step
 */
public record MoveProgress(DatabaseId database, Step step, long documents, long attachments) {
  /** The steps of a database, in their order. */
  public enum Step {
    /** The new host receives a copy, and the devices still sync with this node. */
    COPYING,
    /** This node accepts no more writes, and verifies that the new host has everything. */
    VERIFYING,
    /** The new host has everything, and this node directs the devices to the new host. */
    REDIRECTING,
    /** This node has deleted its copy. */
    MOVED
  }
}
