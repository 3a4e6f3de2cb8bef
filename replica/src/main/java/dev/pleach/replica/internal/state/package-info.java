/**
 * Answers three questions: whether this device has everything, whether its work is on another
 * device, and whether it may delete its copy. {@link
 * dev.pleach.replica.internal.state.SyncStateService} is the entry point.
 */
package dev.pleach.replica.internal.state;
