/** Parses the text of requests, such as JSON, addresses and sizes, and defines their failures. */
@NullMarked
package dev.pleach.inspector.internal.text;

import org.jspecify.annotations.NullMarked;
