/** Prints progress and warnings, and asks the user for confirmation. */
@NullMarked
package dev.pleach.node.internal.cli.console;

import org.jspecify.annotations.NullMarked;
