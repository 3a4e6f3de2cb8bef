/** Parses updates, and translates updates and differences into edits of one document. */
package dev.pleach.docdb.internal.update;
