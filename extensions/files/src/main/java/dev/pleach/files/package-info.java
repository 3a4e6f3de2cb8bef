/** Imports and exports documents in common file formats: JSON lines, JSON arrays and CSV. */
@NullMarked
package dev.pleach.files;

import org.jspecify.annotations.NullMarked;
