/** One node in a process of its own, and a crowd of devices that use it. */
@NullMarked
package dev.pleach.benchmark.crowd;

import org.jspecify.annotations.NullMarked;
