package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * A {@link ChangeEvent} of a {@link TypedCollection}, with objects in place of documents.
 *
 * @param kind the type of change
 * @param id the id of the object
 * @param before the object before the change, or empty if the object was not in the watched set
 * @param after the object after the change, or empty if the object is no longer in the watched set
 * @param isLocal whether this node made the change
 * @param <T> the class of the objects
 */
public record TypedChangeEvent<T>(
    ChangeEvent.Kind kind, Value id, Optional<T> before, Optional<T> after, boolean isLocal) {}
