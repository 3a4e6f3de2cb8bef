/** Loads databases and collections, and decides which collections a node syncs. */
package dev.pleach.docdb.internal.catalog;
