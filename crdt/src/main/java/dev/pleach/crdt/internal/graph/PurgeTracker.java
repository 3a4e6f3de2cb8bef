package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import java.util.Optional;

/** Tracks whether a document has purged payloads, and answers which of their items are blank. */
public final class PurgeTracker {
  private final Causality causality;
  private boolean hasPurged;
  private Optional<NameTokens> nameTokens = Optional.empty();
  private boolean marksValues;

  PurgeTracker(Causality causality) {
    this.causality = causality;
  }

  void copyFrom(PurgeTracker original) {
    hasPurged = original.hasPurged;
    nameTokens = original.nameTokens;
    marksValues = original.marksValues;
  }

  /**
   * Records a purged payload.
   *
   * @param tokens the token function, if the payload contains tokens
   * @return true if these are the first tokens. Maps and sets compute tokens only from then on, so
   *     the earlier events must be merged again.
   */
  public boolean add(Optional<NameTokens> tokens) {
    hasPurged = true;
    boolean isFirst = nameTokens.isEmpty() && tokens.isPresent();
    nameTokens = isFirst ? tokens : nameTokens;
    return isFirst;
  }

  /** Returns true if any payload is purged. */
  public boolean hasPurged() {
    return hasPurged;
  }

  /** Returns the token function, or empty if no payload contains a token. */
  public Optional<NameTokens> nameTokens() {
    return nameTokens;
  }

  /** Makes purged values visible as markers. By default they are absent. */
  public void markValues() {
    marksValues = true;
  }

  public boolean marksValues() {
    return marksValues;
  }

  /** Returns true if purged values may exist, and are absent instead of marked. */
  public boolean omitsValues() {
    return hasPurged && !marksValues;
  }

  /** Returns the mask of the payload that contains the op. */
  public PurgeMask maskOf(long op) {
    return hasPurged ? payloadOf(op).mask() : PurgeMask.NONE;
  }

  /** Returns true if the whole value of the op is blank. */
  public boolean isBlank(long op) {
    return hasPurged && maskOf(op).containsOp(Causality.number(op));
  }

  /** Returns true if a key or a set member of the op is a token. */
  public boolean isToken(long op, Value name) {
    return nameTokens.isPresent() && payloadOf(op).isToken(name);
  }

  private Payload payloadOf(long op) {
    return (Payload) causality.events().op(Causality.event(op));
  }

  void transfer(StateCodec codec) {
    hasPurged = codec.transfer(hasPurged);
    byte[] document =
        codec.transfer(nameTokens.map(tokens -> tokens.document().bytes()).orElse(new byte[0]));
    nameTokens =
        document.length == 0
            ? Optional.empty()
            : Optional.of(new NameTokens(DocumentId.of(document)));
  }
}
