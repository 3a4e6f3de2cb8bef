package dev.pleach.docdb;

import java.util.Optional;

/**
 * A {@link FieldRevision} whose value has been converted to a Java type.
 *
 * @param revision the commit, with its author and time
 * @param value the value of the field after the commit, or empty if the value was missing or null
 * @param <V> the type of the field
 */
public record TypedFieldRevision<V>(Revision revision, Optional<V> value) {}
