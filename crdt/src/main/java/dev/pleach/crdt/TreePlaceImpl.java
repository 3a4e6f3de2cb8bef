package dev.pleach.crdt;

import java.util.Optional;

/** Implements {@link TreePlace}. */
record TreePlaceImpl(Side side, Optional<String> node) implements TreePlace {}
