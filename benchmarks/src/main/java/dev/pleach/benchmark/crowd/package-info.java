/** A load test of one node, which runs in a separate process, with many simulated devices. */
@NullMarked
package dev.pleach.benchmark.crowd;

import org.jspecify.annotations.NullMarked;
