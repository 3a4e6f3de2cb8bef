/** Provides a file-based key store, and remote storage in a folder that several devices share. */
@NullMarked
package dev.pleach.adapter.file;

import org.jspecify.annotations.NullMarked;
