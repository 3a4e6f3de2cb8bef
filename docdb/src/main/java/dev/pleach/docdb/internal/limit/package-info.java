/** Limits the time and the memory of queries. */
package dev.pleach.docdb.internal.limit;
