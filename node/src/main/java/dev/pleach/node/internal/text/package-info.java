/**
 * Parses user input and formats output: options, text in any locale, and one-line error messages.
 */
@NullMarked
package dev.pleach.node.internal.text;

import org.jspecify.annotations.NullMarked;
