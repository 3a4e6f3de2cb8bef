/** Contains the JMH benchmarks, their profiler and their common options. */
@NullMarked
package dev.pleach.benchmark.jmh;

import org.jspecify.annotations.NullMarked;
