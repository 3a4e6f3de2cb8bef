package dev.pleach.docdb.internal.update;

import dev.pleach.docdb.internal.value.FieldPath;

/** One operator on one path, already checked. */
public record UpdateStep(FieldPath path, UpdateAction action, boolean isForInsertOnly) {}
