/** Runs a selection of JMH benchmarks, and reads and compares result files. */
@NullMarked
package dev.pleach.benchmark.results;

import org.jspecify.annotations.NullMarked;
