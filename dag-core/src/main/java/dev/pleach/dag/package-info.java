/**
 * Provides the value types and pure functions of the block graph: ids, blocks, frontiers, strict
 * DAG-CBOR, graph traversal, signatures, and the head exchange protocol without I/O.
 *
 * @serial exclude
 */
package dev.pleach.dag;
