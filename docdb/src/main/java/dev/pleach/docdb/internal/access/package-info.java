/** Reads and writes a collection, directly or within a transaction. */
package dev.pleach.docdb.internal.access;
