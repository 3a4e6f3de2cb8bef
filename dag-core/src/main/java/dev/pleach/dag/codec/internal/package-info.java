/** Reads and writes the wire format of Protocol Buffers. */
package dev.pleach.dag.codec.internal;
