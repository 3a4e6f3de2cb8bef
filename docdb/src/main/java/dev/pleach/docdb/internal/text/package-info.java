/**
 * Supports searching in strings: {@code TextPattern} compiles the regular expressions of filters
 * and schemas, and {@code Words} splits strings into words for text search.
 */
package dev.pleach.docdb.internal.text;
