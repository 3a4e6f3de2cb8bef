/** Starts nodes in child processes, and provides helpers to poll and measure them. */
@NullMarked
package dev.pleach.node.internal.process;

import org.jspecify.annotations.NullMarked;
