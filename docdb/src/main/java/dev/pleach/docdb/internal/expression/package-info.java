/** Compiles and evaluates expressions, accumulators and sort orders. */
package dev.pleach.docdb.internal.expression;
