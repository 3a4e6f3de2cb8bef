/**
 * Provides byte buffers for varints and raw bytes, and the byte layout of payloads of type 0. The
 * {@code crdt} module, which interprets ops, uses this package to read and write payloads. The
 * columnar history format also uses this package, without interpreting ops.
 */
package dev.pleach.dag.history.internal.bytes;
