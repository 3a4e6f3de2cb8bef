/**
 * Converts between ops and payload bytes. {@code PayloadEncoder} encodes ops, and {@code
 * PayloadDecoder} decodes untrusted bytes.
 */
package dev.pleach.crdt.internal.payload;
