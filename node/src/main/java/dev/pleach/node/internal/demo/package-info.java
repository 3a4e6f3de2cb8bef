/** Contains the scenarios of {@code pleach demo}, which run as node processes or as web pages. */
@NullMarked
package dev.pleach.node.internal.demo;

import org.jspecify.annotations.NullMarked;
