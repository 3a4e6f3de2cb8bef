/** Replays recorded editing histories into a store or a node. */
@NullMarked
package dev.pleach.node.internal.replay;

import org.jspecify.annotations.NullMarked;
