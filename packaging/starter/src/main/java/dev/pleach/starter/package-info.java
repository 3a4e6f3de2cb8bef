/** Provides the default adapters of {@link dev.pleach.docdb.Pleach#open(java.nio.file.Path)}. */
@NullMarked
package dev.pleach.starter;

import org.jspecify.annotations.NullMarked;
