/**
 * The {@code peers} command, which compares the merge and sync performance of Pleach with other
 * libraries.
 */
@NullMarked
package dev.pleach.benchmark.peers;

import org.jspecify.annotations.NullMarked;
