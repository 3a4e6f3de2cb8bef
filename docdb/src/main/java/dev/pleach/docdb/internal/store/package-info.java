/** The stored state of a collection: its scope, document names, views and metadata records. */
package dev.pleach.docdb.internal.store;
