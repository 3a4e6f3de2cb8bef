package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ReferenceMerge.Call;
import dev.pleach.crdt.ReferenceMerge.Kind;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes random calls on three replicas, and compares each replica with {@link ReferenceMerge} after
 * each step.
 */
final class RandomCalls {
  private static final int STEPS = 24;

  private final Random random;
  private final boolean usesDecimals;
  private final boolean deletes;
  private final List<Replica> replicas = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
  private final Map<Cid, Call> calls = new LinkedHashMap<>();
  private final Map<Call, Reversible> revertible = new LinkedHashMap<>();
  private final List<String> fields =
      new ArrayList<>(List.of("counter", "stats.views", "number", "log", "value", "list", "text"));

  RandomCalls(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    usesDecimals = random.nextBoolean();
    deletes = random.nextBoolean();
    replicas.forEach(replica -> replica.usesCurrentRules = true);
    Collections.shuffle(fields, random);
    fields.subList(1 + random.nextInt(3), fields.size()).clear();
  }

  void run() {
    for (int step = 0; step < STEPS; step++) {
      Replica replica = pick(replicas);
      int kind = random.nextInt(10);
      if (kind < 3) {
        replica.pull(pick(replicas));
      } else if (!replica.snapshot().exists()) {
        call(replica, Kind.SET, "_id", "x");
      } else if (kind == 3 && deletes) {
        call(replica, Kind.DELETE, "all", "");
      } else if (kind < 6) {
        undo(replica);
      } else {
        edit(replica, pick(fields));
      }
      compare(replica.snapshot(), callsOn(replica), fields);
    }
    replicas.forEach(replica -> replicas.forEach(replica::pull));
    Replica first = replicas.get(0);
    compare(first.snapshot(), callsOn(first), fields);
    byte[] canonical = first.replayed().canonicalBytes();
    assertThat(replicas)
        .as(this::describe)
        .allMatch(replica -> Arrays.equals(replica.snapshot().canonicalBytes(), canonical));
    compare(DocumentSnapshot.ofCanonical(canonical).orElseThrow(), callsOn(first), fields);
    if (!deletes) {
      revoke(first, pick(replicas));
    }
  }

  private void revoke(Replica reader, Replica revoked) {
    Set<Call> others =
        reader.blocks.values().stream()
            .filter(block -> !block.author().equals(revoked.author))
            .map(block -> calls.get(block.cid()))
            .collect(Collectors.toSet());
    if (others.stream().anyMatch(call -> call.field.equals("_id"))) {
      compare(reader.without(revoked), others, List.of("counter", "log", "stats.views"));
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Set<Call> callsOn(Replica replica) {
    return replica.blocks.keySet().stream().map(calls::get).collect(Collectors.toSet());
  }

  private void edit(Replica replica, String field) {
    long number = 1L << calls.size();
    String word = "w" + calls.size();
    Optional<Value> present = replica.snapshot().get(Path.parse(field));
    if (Set.of("number", "value", "list").contains(field)
        && present.isPresent()
        && random.nextInt(6) == 0) {
      call(replica, Kind.UNSET, field, "");
      return;
    }
    switch (field) {
      case "counter", "stats.views" -> call(replica, Kind.INCREMENT, field, number);
      case "number" -> call(replica, pick(List.of(Kind.SET, Kind.INCREMENT)), field, number);
      case "log" -> call(replica, Kind.PUSH, field, word);
      case "list" -> call(replica, Kind.SET, field, pick(List.of(List.of(), List.of(word))));
      case "value" ->
          call(
              replica,
              Kind.SET,
              field,
              pick(
                  List.of(
                      word,
                      number,
                      List.of(),
                      List.of(word),
                      Map.of(),
                      Map.of(word, word),
                      Map.of("a", word))));
      default -> {
        boolean types =
            replica == replicas.get(0)
                && replica.snapshot().conflicts(Path.parse(field)).size() < 2;
        call(
            replica,
            types ? Kind.TYPE : Kind.SET,
            field,
            types ? word + present.map(this::toPlain).orElse("") : word);
      }
    }
  }

  private void undo(Replica replica) {
    Set<Call> content = new ReferenceMerge(callsOn(replica)).content;
    List<Call> candidates =
        revertible.keySet().stream()
            .filter(
                call ->
                    content.contains(call)
                        && content.stream().noneMatch(undo -> undo.value == call))
            .filter(call -> !isReplaced(call, content))
            .toList();
    if (!candidates.isEmpty()) {
      Call target = pick(candidates);
      call(replica, Kind.UNDO, target.field, target);
    }
  }

  /** An undo reports that there is nothing to revert if its device has replaced the number. */
  private static boolean isReplaced(Call call, Set<Call> content) {
    return call.value instanceof Call undone
        ? isReplaced(undone, content)
        : content.stream()
            .anyMatch(
                later ->
                    ReferenceMerge.replaces(later)
                        && later.field.equals(call.field)
                        && later.past.contains(call));
  }

  private void call(Replica replica, Kind kind, String field, Object value) {
    Call call = new Call(calls.size() + 1, callsOn(replica), kind, field, value);
    replica.clock = 100L * call.time;
    Reversible.Start start = replica.query(Reversible::start);
    // An undo without ops counts too, because the user expects its effect.
    calls.put(replica.edit(editor -> apply(editor, call)).cid(), call);
    if (kind == Kind.PUSH || kind == Kind.INCREMENT || kind == Kind.UNDO) {
      revertible.put(call, replica.query(start::end).orElseThrow());
    }
  }

  private void apply(DocumentEditor editor, Call call) {
    editor.treatAsScalar(Decimals::isDecimal);
    Path path = Path.parse(call.field);
    switch (call.kind) {
      case SET -> editor.set(path, toValue(call.value));
      case UNSET -> editor.unset(path);
      case INCREMENT -> editor.increment(path, toValue(call.value));
      case PUSH -> editor.push(path, List.of(toValue(call.value)));
      case TYPE -> editor.insertText(path, 0, "w" + (call.time - 1));
      case UNDO -> revertible.get(call.value).revert(editor);
      case DELETE -> editor.clear();
    }
  }

  private void compare(DocumentSnapshot actual, Set<Call> version, List<String> compared) {
    ReferenceMerge expected = new ReferenceMerge(version);
    Supplier<String> description =
        () -> describe() + "\nmerged: " + version.stream().map(call -> call.time).sorted().toList();
    assertThat(actual.exists()).as(description).isEqualTo(!expected.content.isEmpty());
    // The rules leave open whether a new document replaces the values of a deleted document that
    // has returned beside it.
    boolean hasReturned = expected.hasReturnedContent();
    for (String field : compared) {
      List<Object> values =
          actual.conflicts(Path.parse(field)).stream().map(this::toPlain).distinct().toList();
      if (field.equals("log")) {
        assertThat(values.stream().<Object>flatMap(list -> ((List<?>) list).stream()))
            .as(description)
            .containsExactlyInAnyOrderElementsOf(expected.pushed(field));
      } else if (Set.of("counter", "stats.views").contains(field)
          || (field.equals("number") && !hasReturned)) {
        assertThat(values).as(description).isEqualTo(expected.numbers(field));
      } else if (field.equals("text") && !hasReturned) {
        assertThat(Set.copyOf(values)).as(description).isEqualTo(expected.texts(field));
      } else if (!hasReturned) {
        List<Object> all = expected.values(field);
        assertThat(values).as(description).containsExactlyInAnyOrderElementsOf(all);
        assertThat(values.stream().findFirst()).as(description).isEqualTo(all.stream().findFirst());
      }
    }
  }

  private String describe() {
    return calls.values().stream()
        .map(Call::toString)
        .collect(Collectors.joining("\n", usesDecimals ? "decimals\n" : "integers\n", ""));
  }

  private Value toValue(Object plain) {
    if (plain instanceof Long number) {
      return usesDecimals
          ? Decimals.toValue(BigDecimal.valueOf(number).setScale(2))
          : Value.of(number.longValue());
    }
    if (plain instanceof Map<?, ?> map) {
      Map<String, Value> entries = new HashMap<>();
      map.forEach((key, value) -> entries.put((String) key, toValue(value)));
      return Value.of(entries);
    }
    return plain instanceof List<?> list
        ? Value.of(list.stream().map(this::toValue).toList())
        : Value.of((String) plain);
  }

  private Object toPlain(Value value) {
    if (Decimals.isNumber(value)) {
      return Decimals.toOperand(value).orElseThrow().longValueExact();
    }
    if (value instanceof Value.MapValue map) {
      return map.entries().entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getKey, entry -> toPlain(entry.getValue())));
    }
    return value instanceof Value.ListValue list
        ? list.values().stream().map(this::toPlain).toList()
        : ((Value.Text) value).value();
  }
}
