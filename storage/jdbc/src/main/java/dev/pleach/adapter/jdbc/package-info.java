/** Provides a store that keeps its data in a PostgreSQL database. */
@NullMarked
package dev.pleach.adapter.jdbc;

import org.jspecify.annotations.NullMarked;
