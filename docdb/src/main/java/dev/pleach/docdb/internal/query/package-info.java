/** Maintains indexes, and chooses and runs the access path of a query. */
package dev.pleach.docdb.internal.query;
