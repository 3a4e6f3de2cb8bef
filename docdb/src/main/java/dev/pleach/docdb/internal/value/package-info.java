/**
 * Defines the values that documents contain: typed values for which the block encoding has no
 * native kind ({@code TypedValue}), the JSON form of values, their order, their index keys, and the
 * paths that address them.
 */
package dev.pleach.docdb.internal.value;
