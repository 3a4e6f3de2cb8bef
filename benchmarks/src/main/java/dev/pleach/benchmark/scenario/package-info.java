/** Contains programs that each measure a complete scenario and print the figures. */
@NullMarked
package dev.pleach.benchmark.scenario;

import org.jspecify.annotations.NullMarked;
