/** Translates inserts, updates, deletes and bulk writes into edits. */
package dev.pleach.docdb.internal.write;
