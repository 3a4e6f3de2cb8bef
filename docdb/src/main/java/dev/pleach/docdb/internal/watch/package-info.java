/** Delivers changes and live query results to listeners. */
package dev.pleach.docdb.internal.watch;
