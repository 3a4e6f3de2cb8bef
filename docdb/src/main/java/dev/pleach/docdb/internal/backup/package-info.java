/** Writes and restores the backups of databases and nodes. */
package dev.pleach.docdb.internal.backup;
