package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * A commit that has changed what a field shows.
 *
 * @param revision who wrote it, and when
 * @param value what the field showed with it and all commits that {@link
 *     Collection#history(Object)} lists before it; empty if nothing
 */
public record FieldRevision(Revision revision, Optional<Value> value) {}
