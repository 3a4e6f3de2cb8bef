/** Parses and runs the stages of aggregations. */
package dev.pleach.docdb.internal.aggregate;
