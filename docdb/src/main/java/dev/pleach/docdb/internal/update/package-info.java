/** Parses updates, and translates updates and patches into edits of one document. */
package dev.pleach.docdb.internal.update;
