/** Selects and orders the blocks to send, and encodes them as packs. */
package dev.pleach.dag.sync.internal.pack;
