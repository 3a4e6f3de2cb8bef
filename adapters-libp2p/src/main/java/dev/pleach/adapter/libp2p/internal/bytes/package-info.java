/** Provides the encodings that all protocols share, and the exception type for their errors. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.bytes;

import org.jspecify.annotations.NullMarked;
