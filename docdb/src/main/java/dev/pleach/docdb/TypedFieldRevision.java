package dev.pleach.docdb;

import java.util.Optional;

/**
 * A {@link FieldRevision} whose value is an object.
 *
 * @param revision who wrote it, and when
 * @param value what the field showed then; empty if nothing, or null
 * @param <V> the type of the field
 */
public record TypedFieldRevision<V>(Revision revision, Optional<V> value) {}
