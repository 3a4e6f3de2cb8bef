/** JMH benchmarks, and programs that measure Pleach or compare it with other libraries. */
@NullMarked
package dev.pleach.benchmark;

import org.jspecify.annotations.NullMarked;
