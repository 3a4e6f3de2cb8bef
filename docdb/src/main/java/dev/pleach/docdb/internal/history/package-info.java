/** Reads the history of documents, and exports, restores and erases documents. */
package dev.pleach.docdb.internal.history;
