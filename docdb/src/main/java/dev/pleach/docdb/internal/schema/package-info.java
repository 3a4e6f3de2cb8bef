/** Stores the JSON Schema of a collection, and validates documents against the schema. */
package dev.pleach.docdb.internal.schema;
