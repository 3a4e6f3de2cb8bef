package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterProperty;

/** Compares concurrent typed updates with the equivalent untyped updates of a stored default. */
class TypedMergeTest {
  record Flags(boolean mail, boolean push) {}

  record Part(
      Set<String> tags, List<String> log, Map<String, Integer> votes, Flags flags, Part inner) {
    Part {
      tags = new TreeSet<>(tags);
    }
  }

  record Note(int id, Part part, List<Part> parts) {}

  private final Team team = new Team(false);
  private final List<TestDevice> devices = List.of(team.ann, team.join("bob"));
  private int nextId;

  @AfterProperty
  void close() {
    team.close();
  }

  private static Part defaultPart(int depth, boolean isEmpty) {
    return new Part(
        isEmpty ? Set.of() : Set.of("m"),
        isEmpty ? List.of() : List.of("m"),
        isEmpty ? Map.of() : Map.of("m", 1),
        new Flags(!isEmpty, !isEmpty),
        depth == 0 ? null : defaultPart(depth - 1, isEmpty));
  }

  private static Update randomUpdate(Random random, boolean flag) {
    String path =
        (random.nextInt(3) == 0 ? "parts.0." : "part.") + "inner.".repeat(random.nextInt(3));
    String name = random.nextBoolean() ? "a" : "z";
    return switch (random.nextInt(7)) {
      case 0, 1 -> Update.addToSet(path + "tags", name);
      case 2 -> Update.pull(path + "tags", name);
      case 3 -> Update.push(path + "log", name);
      case 4 -> Update.set(path + "votes." + name, 2);
      case 5 -> Update.unset(path + "votes." + name);
      default -> Update.set(path + "flags." + (random.nextBoolean() ? "mail" : "push"), flag);
    };
  }

  @Property(tries = 400)
  @Tag("long")
  void updateOne_anyDepthAndDefault_mergesLikeTheUntypedUpdate(@ForAll long seed) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    boolean isEmpty = random.nextBoolean();
    Part initial = defaultPart(2, isEmpty);
    Mapping<Note> mapping = Mapping.of(Note.class).withDefault("part", initial);
    int typedId = nextId++;
    int twinId = nextId++;
    // Without the default, a null field is omitted, as in a document of an earlier version.
    notes(team.ann)
        .as(Mapping.of(Note.class))
        .insertMany(
            List.of(
                new Note(typedId, random.nextBoolean() ? initial : null, List.of(initial)),
                new Note(twinId, initial, List.of(initial))));
    team.connect();
    for (int round = 0; round < 4; round++) {
      team.network.disconnectAll();
      for (TestDevice device : devices) {
        TypedCollection<Note> typed = notes(device).as(mapping);
        typed.updateOne(Filter.eq("_id", twinId), randomUpdate(random, isEmpty));
        Note wanted = typed.findById(twinId).orElseThrow();
        Note changed = new Note(typedId, wanted.part(), wanted.parts());
        typed.updateOne(typed.findById(typedId).orElseThrow(), changed);
        assertThat(typed.findById(typedId)).hasValue(changed);
        team.network.pass(Duration.ofSeconds(random.nextInt(3)));
      }
      team.connect();
      TypedCollection<Note> merged = notes(team.ann).as(mapping);
      assertThat(merged.findById(typedId).orElseThrow())
          .usingRecursiveComparison()
          .ignoringFields("id")
          .ignoringCollectionOrder()
          .isEqualTo(merged.findById(twinId).orElseThrow());
    }
  }

  record Settings(int id, Flags flags, Map<String, Integer> votes, Set<String> tags) {}

  @Example
  void updateOne_defaultsThatNeedNotBeStored_writesOnlyTheChangedPaths() {
    TypedCollection<Settings> typed = settings("flags", new Flags(false, false));
    UpdateResult result =
        typed.updateOne(
            typed.findById(1).orElseThrow(),
            new Settings(1, new Flags(true, false), Map.of("a", 1), Set.of()));
    assertThat(result.commits()).hasSize(1);
    assertThat(typed.documents().findById(1))
        .hasValue(Document.of("_id", 1, "flags", Map.of("mail", true), "votes", Map.of("a", 1)));
  }

  @Example
  void updateOne_defaultsOfBothDevicesAreStored_keepsBothChanges() {
    Mapping<Settings> mapping = settings("flags", new Flags(true, true)).mapping();
    team.connect();
    team.network.disconnectAll();
    for (TestDevice device : devices) {
      boolean isAnn = device.equals(team.ann);
      notes(device)
          .as(mapping)
          .replaceOne(new Settings(1, new Flags(isAnn, !isAnn), Map.of(), Set.of()));
      team.network.pass(Duration.ofMinutes(1));
    }
    team.connect();
    assertThat(notes(team.ann).as(mapping).findById(1).orElseThrow().flags())
        .isEqualTo(new Flags(false, false));
  }

  /** Shows the documented limit KF-13: the default hides the change. */
  @Example
  void updateOne_defaultIsStoredAfterALaterEdit_keepsTheEarlierChangeOnlyAsAConflict() {
    TypedCollection<Settings> typed = settings("flags", new Flags(true, true));
    team.connect();
    team.network.disconnectAll();
    typed.replaceOne(new Settings(1, new Flags(false, true), Map.of(), Set.of()));
    team.network.pass(Duration.ofMinutes(1));
    Collection other = notes(devices.get(1));
    other.updateOne(Filter.eq("_id", 1), Update.set("title", "later"));
    other
        .as(typed.mapping())
        .replaceOne(new Settings(1, new Flags(true, false), Map.of(), Set.of()));
    team.connect();
    assertThat(other.conflicts(1, "flags.mail")).containsExactly(Value.of(true), Value.of(false));
  }

  @Example
  void updateOne_lastKeyOfADefaultIsRemoved_storesAnEmptyMap() {
    TypedCollection<Settings> typed = settings("votes", Map.of("a", 1));
    Settings empty = new Settings(1, null, Map.of(), Set.of());
    typed.updateOne(typed.findById(1).orElseThrow(), empty);
    assertThat(typed.findById(1)).hasValue(empty);
  }

  @Example
  void updateOne_staleCopy_doesNotRestoreARemovedMember() {
    TypedCollection<Settings> typed = settings("tags", Set.of("a"));
    Settings stale = typed.findById(1).orElseThrow();
    typed.updateOne(stale, new Settings(1, null, Map.of(), Set.of()));
    typed.updateOne(stale, new Settings(1, null, Map.of(), Set.of("a", "b")));
    assertThat(typed.findById(1).orElseThrow().tags()).containsExactly("b");
  }

  @Example
  void undoAndRevert_writeHasStoredADefault_keepTheDefault() {
    UndoManager undo = team.database(team.ann).undoManager();
    TypedCollection<Settings> typed = settings("votes", Map.of("a", 1));
    team.network.pass(Duration.ofMinutes(1));
    typed.replaceOne(new Settings(1, null, Map.of("a", 1, "b", 2), Set.of()));
    undo.undo();
    assertThat(typed.documents().findById(1))
        .hasValue(Document.of("_id", 1, "votes", Map.of("a", 1)));
    undo.undo();
    assertThat(typed.findById(1)).isEmpty();

    typed.documents().insertOne(Document.of("_id", 2));
    UpdateResult first = typed.replaceOne(new Settings(2, null, Map.of("a", 1, "b", 2), Set.of()));
    typed.updateOne(Filter.eq("_id", 2), Update.set("votes.c", 3));
    team.database(team.ann).revert(first.commits());
    assertThat(typed.findById(2).orElseThrow().votes()).isEqualTo(Map.of("a", 1, "c", 3));
  }

  record Person(String id, String name, int age) {}

  record Club(int id, Set<Person> people, Set<BigDecimal> fees) {}

  @Example
  void updateOne_changedMembersOfASet_keepOtherFieldsAndOccurOnce() {
    notes(team.ann)
        .insertOne(
            Document.of(
                "_id",
                1,
                "fees",
                List.of(1.5),
                "people",
                List.of(new Person("p", "Ada", 1), Map.of("name", "Bo", "age", 1, "phone", 5))));
    TypedCollection<Club> clubs = notes(team.ann).as(Mapping.of(Club.class));
    Club seen = clubs.findById(1).orElseThrow();
    clubs.updateOne(Filter.eq("_id", 1), Update.set("people.0.name", "Eve"));
    clubs.updateOne(
        seen,
        new Club(
            1,
            Set.of(new Person("p", "Ada", 2), new Person(null, "Bo", 2)),
            Set.of(new BigDecimal("1.5"), BigDecimal.TEN)));
    assertThat(clubs.documents().findById(1))
        .hasValue(
            Document.of(
                "_id",
                1,
                "fees",
                List.of(1.5, BigDecimal.TEN),
                "people",
                List.of(new Person("p", "Eve", 2), Map.of("name", "Bo", "age", 2, "phone", 5))));
  }

  private TypedCollection<Settings> settings(String field, Object defaultValue) {
    notes(team.ann).insertOne(Document.of("_id", 1));
    return notes(team.ann).as(Mapping.of(Settings.class).withDefault(field, defaultValue));
  }

  private Collection notes(TestDevice device) {
    return team.collection(device, "till");
  }
}
