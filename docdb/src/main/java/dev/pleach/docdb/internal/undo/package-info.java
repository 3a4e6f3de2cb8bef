/** Records the changes of each commit for the undo managers. */
package dev.pleach.docdb.internal.undo;
