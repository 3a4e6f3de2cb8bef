package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Container;
import dev.pleach.crdt.internal.container.RegisterContainer;
import dev.pleach.crdt.internal.container.TextContainer;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.TextIds;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/** The letters of one text of a document, by the names that they have on all replicas. */
final class Letters {
  private final Causality causality;
  private final TextContainer text;

  /** The op that wrote the string that the text began as; -1 if it began empty. */
  private final long writtenBy;

  private Letters(Causality causality, TextContainer text, long writtenBy) {
    this.causality = causality;
    this.text = text;
    this.writtenBy = writtenBy;
  }

  /** The letters of the text or string that is shown at a path. */
  static Optional<Letters> at(DocumentState state, Path path) {
    Causality causality = state.causality();
    Optional<Container> shown = state.shown(path);
    if (shown.isPresent() && shown.get() instanceof RegisterContainer register) {
      return register.text().map(string -> new Letters(causality, string.text(), string.writtenBy));
    }
    return shown
        .filter(TextContainer.class::isInstance)
        .map(found -> new Letters(causality, (TextContainer) found, -1));
  }

  /** What the text shows. */
  Value value() {
    return text.node().value();
  }

  /** The ids of the letters that these ops alone leave, in order. */
  int[] ids(LongPredicate ops) {
    return text.ids().leftBy(op -> causality.counts(op) && ops.test(op));
  }

  /** The op that wrote the letter with an id. */
  long op(int id) {
    return id < text.ids().startLength() ? writtenBy : text.ids().opOf(id);
  }

  /** The letter with an id as all states of the document know it. */
  long fingerprint(int id) {
    long ofOp = causality.fingerprint(op(id));
    return id < text.ids().startLength() ? ofOp + ((long) id << Short.SIZE) : ofOp;
  }

  TextCursor cursor(int index) {
    if (index == 0) {
      return TextCursor.START;
    }
    TextIds ids = text.ids();
    int id = ids.idAt(index - 1);
    boolean isOfStart = id < ids.startLength();
    long op = op(id);
    OpRef letter =
        OpRef.of(causality.events().id(Causality.event(op)).digest(), Causality.number(op));
    return new TextCursor(Optional.of(letter), isOfStart ? id : 0);
  }

  /** Where the cursor is; nothing if its letter never was in this text. */
  OptionalInt indexOf(TextCursor cursor) {
    if (cursor.letter().isEmpty()) {
      return OptionalInt.of(0);
    }
    OpRef letter = cursor.letter().get();
    OptionalInt event =
        letter.block().isEmpty()
            ? OptionalInt.empty()
            : causality.events().find(Cid.ofBlock(letter.block().get()));
    if (event.isEmpty()) {
      return OptionalInt.empty();
    }
    long op = Causality.op(event.getAsInt(), letter.number());
    TextIds ids = text.ids();
    boolean isOfStart =
        op == writtenBy && cursor.index() >= 0 && cursor.index() < ids.startLength();
    OptionalInt id = isOfStart ? OptionalInt.of(cursor.index()) : ids.idOf(op);
    return id.isPresent() ? OptionalInt.of(ids.indexBehind(id.getAsInt())) : OptionalInt.empty();
  }
}
