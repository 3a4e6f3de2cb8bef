/**
 * Encodes and decodes the wire format of messages. {@link
 * dev.pleach.dag.sync.internal.wire.MessageWriter} writes the fields that {@link
 * dev.pleach.dag.sync.internal.Message} defines, and {@link
 * dev.pleach.dag.sync.internal.wire.MessageReader} reads them.
 */
package dev.pleach.dag.sync.internal.wire;
