/** Reads the recipes of the manual, and runs their commands in a shell. */
@NullMarked
package dev.pleach.build.manual;

import org.jspecify.annotations.NullMarked;
