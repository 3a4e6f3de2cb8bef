/** The log of a running node: lines or JSON. */
@NullMarked
package dev.pleach.node.internal.log;

import org.jspecify.annotations.NullMarked;
