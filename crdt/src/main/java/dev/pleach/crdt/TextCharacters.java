package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Container;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.RegisterContainer;
import dev.pleach.crdt.internal.container.TextContainer;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.Rope;
import dev.pleach.crdt.internal.sequence.TextIds;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Gives access to the characters of one text in a document through identities that are the same on
 * all replicas.
 */
final class TextCharacters {
  private final Causality causality;
  private final TextContainer text;

  /** The op that wrote the initial string of the text, or -1 if the text started empty. */
  private final long writtenBy;

  private TextCharacters(Causality causality, TextContainer text, long writtenBy) {
    this.causality = causality;
    this.text = text;
    this.writtenBy = writtenBy;
  }

  /** Returns the characters of the visible text or string at a path. */
  static Optional<TextCharacters> at(DocumentState state, Path path) {
    Causality causality = state.causality();
    Optional<Container> visible = state.visibleContainer(path);
    if (visible.isPresent() && visible.get() instanceof RegisterContainer register) {
      return register
          .text()
          .map(string -> new TextCharacters(causality, string.text(), string.writtenBy));
    }
    return visible
        .filter(TextContainer.class::isInstance)
        .map(found -> new TextCharacters(causality, (TextContainer) found, -1));
  }

  /** Returns the op that wrote the character with the given id. */
  long op(int id) {
    return id < text.ids().startLength() ? writtenBy : text.ids().opOf(id);
  }

  private Rope rope() {
    return ((Node.OfText) text.node()).rope();
  }

  /** Returns the maximal ranges of characters with one author. */
  List<AuthorRange> authors(TextUnit unit) {
    List<AuthorId> authors =
        Arrays.stream(text.ids().visibleIds().toArray())
            .mapToObj(id -> causality.events().author(Causality.event(op(id))))
            .toList();
    List<AuthorRange> ranges = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= authors.size(); i++) {
      if (i == authors.size() || !authors.get(i).equals(authors.get(i - 1))) {
        int end = unit.fromCodePoints(rope(), i);
        ranges.add(new AuthorRange(start, end - start, authors.get(i - 1)));
        start = end;
      }
    }
    return List.copyOf(ranges);
  }

  TextCursor cursor(int position, TextUnit unit, Function<String, EditException> failure) {
    int index = unit.toCodePoints(rope(), position, failure);
    if (index == 0) {
      return TextCursor.START;
    }
    TextIds ids = text.ids();
    int id = ids.idAt(index - 1);
    boolean isInInitialString = id < ids.startLength();
    long op = op(id);
    OpRef character =
        OpRef.of(causality.events().id(Causality.event(op)).digest(), Causality.number(op));
    return new TextCursor(Optional.of(character), isInInitialString ? id : 0);
  }

  /**
   * Returns the index of the cursor, or an empty optional if the cursor's character was never in
   * this text.
   */
  OptionalInt indexOf(TextCursor cursor, TextUnit unit) {
    if (cursor.letter().isEmpty()) {
      return OptionalInt.of(0);
    }
    OpRef character = cursor.letter().get();
    OptionalInt event =
        character.block().isEmpty()
            ? OptionalInt.empty()
            : causality.events().find(Cid.ofBlock(character.block().get()));
    if (event.isEmpty()) {
      return OptionalInt.empty();
    }
    long op = Causality.op(event.getAsInt(), character.number());
    TextIds ids = text.ids();
    boolean isInInitialString =
        op == writtenBy && cursor.index() >= 0 && cursor.index() < ids.startLength();
    OptionalInt id = isInInitialString ? OptionalInt.of(cursor.index()) : ids.idOf(op);
    return id.isPresent()
        ? OptionalInt.of(unit.fromCodePoints(rope(), ids.indexAfter(id.getAsInt())))
        : OptionalInt.empty();
  }
}
