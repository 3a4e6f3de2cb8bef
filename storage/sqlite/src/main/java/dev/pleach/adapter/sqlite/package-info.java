/** Provides a store that keeps its data in one SQLite file. */
@NullMarked
package dev.pleach.adapter.sqlite;

import org.jspecify.annotations.NullMarked;
