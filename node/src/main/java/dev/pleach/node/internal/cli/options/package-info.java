/** Contains the option groups that commands share, and reads the settings file. */
@NullMarked
package dev.pleach.node.internal.cli.options;

import org.jspecify.annotations.NullMarked;
