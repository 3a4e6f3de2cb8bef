package dev.pleach.docdb.internal.update;

import dev.pleach.docdb.internal.value.FieldPath;

/** One validated operator of an update, together with the path that the operator applies to. */
public record UpdateStep(FieldPath path, UpdateAction action, boolean isForInsertOnly) {}
