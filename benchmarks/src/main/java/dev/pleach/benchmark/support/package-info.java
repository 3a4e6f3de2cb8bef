/** Contains the test data, clocks, statistics and output helpers that benchmarks share. */
@NullMarked
package dev.pleach.benchmark.support;

import org.jspecify.annotations.NullMarked;
