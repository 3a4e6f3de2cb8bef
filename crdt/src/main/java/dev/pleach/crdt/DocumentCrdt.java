package dev.pleach.crdt;

/**
 * The CRDT for documents, which consist of maps, lists, texts, registers, numbers, counters and
 * sets that are freely nested under one root.
 *
 * <p>Every op has a defined effect in every context. Ops and types that a release does not know are
 * preserved but have no visible effect. This class is immutable, but its states are mutable (see
 * {@link DocumentState}).
 *
 * @param rootType the type of the root container, which is determined by the document name
 */
public record DocumentCrdt(ContainerType rootType) implements Crdt<DocumentState, Payload> {
  /** The CRDT for ordinary documents, whose root is a map. */
  public static final DocumentCrdt MAP = new DocumentCrdt(ContainerType.MAP);

  @Override
  public DocumentState empty() {
    return new DocumentState(rootType);
  }

  @Override
  public DocumentState advance(DocumentState state, Events<Payload> all, int from) {
    state.advance(all, from);
    return state;
  }

  @Override
  public byte[] canonicalBytes(DocumentState state) {
    return state.snapshot().canonicalBytes();
  }
}
