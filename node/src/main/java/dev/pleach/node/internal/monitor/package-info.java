/** Provides the health check and the metrics of a running node. */
@NullMarked
package dev.pleach.node.internal.monitor;

import org.jspecify.annotations.NullMarked;
