package dev.pleach.docdb;

import dev.pleach.docdb.internal.value.FieldPath;

/** One operator on one path, already checked. */
record UpdateStep(FieldPath path, UpdateAction action, boolean isForInsertOnly) {}
