package dev.pleach.dag.sync.internal;

/** The representation of the sender's tips in a DOC_OPEN message. */
public sealed interface OpenBody {
  /** Returns the number that represents the form on the wire. */
  long form();

  /**
   * Form 0: a list of the tips.
   *
   * @param last false if DOC_LIST messages follow
   * @param tips the tips in ascending order
   */
  record Listed(boolean last, PackedItems tips) implements OpenBody {
    @Override
    public long form() {
      return Message.FORM_LIST;
    }
  }

  /**
   * Form 1: the first symbols of a sketch of the tips.
   *
   * @param key the fresh 16-byte key of the sketch
   * @param count the unverified number of tips
   * @param symbols the symbols, as encoded by {@link dev.pleach.dag.sketch.internal.Symbols#bytes}
   */
  @SuppressWarnings("ArrayRecordComponent") // untrusted raw bytes, never compared
  record Sketched(Sum128 key, long count, byte[] symbols) implements OpenBody {
    @Override
    public long form() {
      return Message.FORM_SKETCH;
    }
  }
}
