package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * A commit that changed the value of a field, together with the resulting value.
 *
 * @param revision the commit, with its author and time
 * @param value the value of the field after this commit and all commits that {@link
 *     Collection#history(Object)} lists before it, or empty if the field had no value
 */
public record FieldRevision(Revision revision, Optional<Value> value) {}
