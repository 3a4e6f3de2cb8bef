/**
 * Provides the value types and pure functions of the block graph: ids, blocks, frontiers, strict
 * DAG-CBOR and signatures.
 *
 * @serial exclude
 */
package dev.pleach.dag;
