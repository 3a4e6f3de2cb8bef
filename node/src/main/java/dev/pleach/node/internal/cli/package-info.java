/** Contains the top-level commands of the command line, except the client commands. */
@NullMarked
package dev.pleach.node.internal.cli;

import org.jspecify.annotations.NullMarked;
