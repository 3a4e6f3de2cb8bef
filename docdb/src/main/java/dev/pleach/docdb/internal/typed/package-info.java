/** Translates the queries and updates of mapped classes to the stored documents. */
package dev.pleach.docdb.internal.typed;
