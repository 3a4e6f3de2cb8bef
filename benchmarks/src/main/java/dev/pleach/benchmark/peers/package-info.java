/**
 * The {@code peers} command, which compares Pleach with other libraries through their public APIs,
 * and an internal JMH benchmark on the same histories.
 */
@NullMarked
package dev.pleach.benchmark.peers;

import org.jspecify.annotations.NullMarked;
