/** Syncs one document with a peer, from the first announcement of heads to the last block. */
package dev.pleach.dag.sync.internal.exchange;
