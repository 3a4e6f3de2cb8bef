/** Reverts writes, for an undo manager or from the history. */
package dev.pleach.docdb.internal.revert;
