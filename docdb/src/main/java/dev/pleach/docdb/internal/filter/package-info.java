/** Parses and evaluates filters, sort orders and projections on single documents. */
package dev.pleach.docdb.internal.filter;
