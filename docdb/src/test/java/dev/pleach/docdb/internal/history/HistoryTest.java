package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FieldChange;
import dev.pleach.docdb.FieldRevision;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.RandomWriter;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests field histories and diffs, using {@link Collection#at} as the oracle. */
class HistoryTest {
  @Test
  void history_reportsTheAuthorAndValueOfEachRevision() {
    try (Node node = Node.isolated()) {
      Collection defects =
          ApiBridge.createPrivateDatabase(node.pleach(), "Alice").createCollection("defects");
      defects.insertOne(Document.of("_id", "door", "state", "open"));
      List<Cid> seen = defects.heads("door");
      defects.updateOne(Filter.all(), Update.set("room.floor", 2));
      defects.updateOne(Filter.all(), Update.set("state", "mended"));
      List<String> log = new ArrayList<>();

      for (FieldRevision one : defects.history("door", "state")) {
        log.add(one.revision().member() + " at " + one.revision().time() + ": " + one.value());
      }
      List<FieldChange> news = defects.diff("door", seen, defects.heads("door"));

      assertThat(log).hasSize(2).allMatch(line -> line.startsWith("Alice at Optional[2"));
      assertThat(news).map(FieldChange::path).containsExactly("room", "state");
      assertThat(news.get(1).textChanges()).containsExactly(new TextChange(0, "open", "mended"));
      assertThat(defects.history("none", "state")).isEmpty();
      assertThatThrownBy(() -> defects.diff("none", seen, seen))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Property(tries = 6, shrinking = ShrinkingMode.OFF)
  @Tag("long")
  void fieldHistoryAndDiff_randomEdits_agreeWithThePastStates(@ForAll long seed) {
    try (NodePair pair = new NodePair()) {
      Random random = new Random(seed);
      RandomWriter randomEdits = new RandomWriter(seed);
      for (int i = 1; i <= 60; i++) {
        randomEdits.write(random.nextBoolean() ? pair.aliceCollection() : pair.bobCollection());
        if (i % 15 == 0) {
          pair.sync();
        }
      }
      Collection all = pair.aliceCollection();
      List<Revision> history = all.history("a");
      assertThat(history).allMatch(one -> one.member().isEmpty());
      List<Cid> heads = new ArrayList<>();
      List<Document> states = new ArrayList<>();
      for (Revision one : history) {
        List<Cid> before = List.copyOf(heads);
        heads.removeAll(one.parents());
        heads.add(one.commit());
        Document last = states.isEmpty() ? Document.EMPTY : states.get(states.size() - 1);
        states.add(all.at("a", heads).orElse(Document.EMPTY));
        assertChangesTransform(all.diff("a", before, heads), last, states.get(states.size() - 1));
      }
      for (String path : List.of("_id", "n", "t", "l", "l.0", "l.0.n", "o", "o.s", "tree")) {
        List<FieldRevision> expected = new ArrayList<>();
        Optional<Value> last = Optional.empty();
        for (int i = 0; i < history.size(); i++) {
          Optional<Value> value = FieldPath.parse(path).valueIn(states.get(i).toValue());
          if (!value.equals(last)) {
            expected.add(new FieldRevision(history.get(i), value));
          }
          last = value;
        }
        assertThat(all.history("a", path)).as(path).isEqualTo(expected);
      }
    }
  }

  private static void assertChangesTransform(
      List<FieldChange> changes, Document from, Document to) {
    Value patched = from.toValue();
    for (FieldChange change : changes) {
      FieldPath path = FieldPath.parse(change.path());
      assertThat(change.before()).isEqualTo(path.valueIn(patched)).isNotEqualTo(change.after());
      patched = withValueAt(patched, path.parts(), change.after());
      if (!change.listChanges().isEmpty()) {
        List<Value> list =
            new ArrayList<>(((Value.ListValue) change.before().orElseThrow()).values());
        for (FieldChange.ListChange listChange : change.listChanges()) {
          list.subList(listChange.at(), listChange.at() + listChange.deleted().size()).clear();
          list.addAll(listChange.at(), listChange.inserted());
        }
        assertThat(change.after()).contains(Value.of(list));
      }
    }
    assertThat(patched).isEqualTo(to.toValue());
  }

  private static Value withValueAt(Value object, List<String> path, Optional<Value> value) {
    Map<String, Value> fields = new HashMap<>(((Value.MapValue) object).entries());
    fields.compute(
        path.get(0),
        (name, old) ->
            path.size() == 1
                ? value.orElse(null)
                : withValueAt(old, path.subList(1, path.size()), value));
    return Value.of(fields);
  }
}
