package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.NameTokens;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Replaces the masked items of a payload with placeholders. Every op keeps its kind, position,
 * length and references, so that all other ops keep their meaning. Not thread-safe.
 */
final class Blanker {
  /** The placeholder of a character. It has one byte, so a blanked string is never longer. */
  private static final int SUBSTITUTE = 0x1a;

  private static final int NONCE_BYTES = 8;

  private final PurgeMask before;
  private final PurgeMask mask;
  private final NameTokens nameTokens;
  private final Map<Value, Value> tokens = new HashMap<>();
  private final Map<ContainerRef, ContainerRef> containers = new HashMap<>();

  private Blanker(PurgeMask before, PurgeMask mask, NameTokens nameTokens) {
    this.nameTokens = nameTokens;
    this.before = before;
    this.mask = mask;
  }

  /** Blanks the items of {@code mask} in ops whose items of {@code before} are already blank. */
  static List<Op> blank(List<Op> ops, PurgeMask before, PurgeMask mask, NameTokens nameTokens) {
    Blanker blanker = new Blanker(before, mask, nameTokens);
    List<Value> names = namesOf(ops);
    for (int i = 0; i < names.size(); i++) {
      if (mask.containsName(i) && !before.containsName(i)) {
        blanker.tokens.put(names.get(i), nameTokens.tokenOf(names.get(i)));
      }
    }
    List<Op> blanked = new ArrayList<>(ops.size());
    int first = 0;
    for (Op run : ops) {
      blanked.add(blanker.blank(first, run));
      first += run.opCount();
    }
    return blanked;
  }

  /** Returns the distinct keys and removed values of the ops, in the order of their first use. */
  static List<Value> namesOf(List<Op> ops) {
    Set<Value> names = new LinkedHashSet<>();
    for (Op run : ops) {
      for (Optional<ContainerRef> at = Optional.of(run.container());
          at.isPresent();
          at = at.get().parent()) {
        at.get().key().ifPresent(names::add);
      }
      if (run.kind() == OpKind.REMOVE) {
        names.add(run.values().get(0));
      }
    }
    return List.copyOf(names);
  }

  /** Returns the tokens in ops whose items of {@code mask} are blank. */
  static Set<Value> tokensOf(List<Op> ops, PurgeMask mask) {
    Set<Value> tokens = new HashSet<>();
    List<Value> names = mask.containsAnyName() ? namesOf(ops) : List.of();
    for (int i = 0; i < names.size(); i++) {
      if (mask.containsName(i)) {
        tokens.add(names.get(i));
      }
    }
    int first = 0;
    for (Op run : ops) {
      if (run.kind() == OpKind.ADD && mask.containsMember(first)) {
        tokens.add(run.values().get(0));
      }
      first += run.opCount();
    }
    return tokens.isEmpty() ? Set.of() : tokens;
  }

  /** Returns true if the op has the form of the nonce that makes a block of a map unique. */
  static boolean isNonce(Op run) {
    return run.kind() == OpKind.REMOVE
        && run.container().parent().isEmpty()
        && run.values().get(0) instanceof Value.ByteString key
        && key.length() == NONCE_BYTES;
  }

  private Op blank(int first, Op run) {
    List<Value> values = new ArrayList<>(run.values());
    for (int i = 0; i < values.size(); i++) {
      values.set(i, blankValue(first + i, run, values.get(i)));
    }
    String text = substitute(run.text(), index -> mask.containsOp(first + index));
    return new Op(
        run.kind(),
        rename(run.container()),
        run.position(),
        run.length(),
        run.references(),
        values,
        text);
  }

  private Value blankValue(int op, Op run, Value value) {
    if (run.kind() == OpKind.REMOVE) {
      return mask.containsNonce() && isNonce(run)
          ? Value.of(new byte[0])
          : tokens.getOrDefault(value, value);
    }
    if (run.kind() == OpKind.ADD) {
      boolean becomesToken = mask.containsMember(op) && !before.containsMember(op);
      return mask.containsOp(op) ? Value.NULL : becomesToken ? nameTokens.tokenOf(value) : value;
    }
    boolean isPairKind = run.kind() == OpKind.MARK || run.kind() == OpKind.SET_TIMED;
    if (isPairKind && value instanceof Value.ListValue pair && pair.values().size() == 2) {
      boolean isBlankMark = run.kind() == OpKind.MARK && mask.containsOp(op);
      Value second = isBlankMark ? Value.NULL : placeholder(op, pair.values().get(1));
      return Value.of(List.of(pair.values().get(0), second));
    }
    return placeholder(op, value);
  }

  /** A blank string keeps its length, because concurrent edits of the string refer to indexes. */
  private Value placeholder(int op, Value value) {
    if (before.containsOp(op)) {
      return value;
    }
    if (!(value instanceof Value.Text string)) {
      return mask.containsOp(op) ? Value.NULL : value;
    }
    int length = string.value().codePointCount(0, string.value().length());
    if (mask.containsOp(op)) {
      return Value.of((long) length);
    }
    BitSet characters = mask.charactersOf(op, length);
    return characters.isEmpty() ? value : Value.of(substitute(string.value(), characters::get));
  }

  private static String substitute(String text, IntPredicate isBlank) {
    StringBuilder result = new StringBuilder(text.length());
    int index = 0;
    for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
      result.appendCodePoint(isBlank.test(index++) ? SUBSTITUTE : text.codePointAt(at));
    }
    return result.toString();
  }

  private ContainerRef rename(ContainerRef ref) {
    if (tokens.isEmpty() || ref.parent().isEmpty()) {
      return ref;
    }
    ContainerRef renamed = containers.get(ref);
    if (renamed == null) {
      ContainerRef parent = rename(ref.parent().get());
      renamed =
          ref.key().isPresent()
              ? parent.child(tokens.getOrDefault(ref.key().get(), ref.key().get()), ref.type())
              : parent.child(ref.element().orElseThrow(), ref.type());
      containers.put(ref, renamed);
    }
    return renamed;
  }
}
