/** Provides the engine thread, and lets other threads submit tasks and wait for the results. */
package dev.pleach.docdb.internal.executor;
