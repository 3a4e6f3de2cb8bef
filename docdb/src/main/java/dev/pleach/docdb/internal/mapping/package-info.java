/** Converts JSON text and Java objects to values and documents, and back. */
package dev.pleach.docdb.internal.mapping;
