/**
 * Schedules the work of the engine thread. {@code EngineExecutor} runs all tasks, and {@code
 * JobRunner} runs background jobs. Received frames wait in the {@code Inbox} of their connection
 * until the {@code FairScheduler} gives their peer a time slice. A {@code PeerBudget} records the
 * engine time that a peer has used and the peer's penalty.
 */
package dev.pleach.replica.internal.kernel.scheduling;
