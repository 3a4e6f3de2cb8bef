/** Contains the log of a running node, which is written as lines or as JSON. */
@NullMarked
package dev.pleach.node.internal.log;

import org.jspecify.annotations.NullMarked;
