/**
 * Compares Pleach with SQLite, Nitrite and PouchDB. {@code DatabaseComparison} starts a process for
 * each database, and {@code RoundRunner} sends the steps, measures the process and checks the
 * results.
 */
@NullMarked
package dev.pleach.benchmark.databases;

import org.jspecify.annotations.NullMarked;
