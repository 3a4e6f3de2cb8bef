/** Writes and reads the merge state for checkpoints. */
@NullMarked
package dev.pleach.crdt.internal.codec;

import org.jspecify.annotations.NullMarked;
