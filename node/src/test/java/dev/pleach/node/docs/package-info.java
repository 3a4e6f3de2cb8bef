/** Generates the reference pages of the command line and the HTTP API. */
@NullMarked
package dev.pleach.node.docs;

import org.jspecify.annotations.NullMarked;
