package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that only restoreCollection undoes the drop of a collection. */
class DroppedCollectionTest extends AlbumFixture {
  private static void assertNamesTheRemedies(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(UnknownCollectionException.class)
        .hasMessageContainingAll("'notes' was dropped", "restoreCollection", "eraseCollection");
  }

  @Test
  void createCollection_atTheNextStart_returnsACollectionWhoseCallsFail() {
    create(true);
    database(ann).dropCollectionEverywhere("notes");
    ann.restart();

    Collection notes = database(ann).createCollection("notes");

    assertThat(database(ann).collectionNames()).containsExactly("album");
    List.<ThrowingCallable>of(
            notes::countDocuments,
            () -> notes.find().toList(),
            () -> notes.findById("first"),
            () -> notes.history("first"),
            () -> notes.insertOne(Document.of("_id", "second")),
            () -> notes.updateOne(Filter.eq("_id", "first"), Update.set("n", 1)),
            () -> notes.deleteMany(Filter.all()),
            () -> notes.eraseById("first"),
            () -> notes.purgeHistory(Filter.all()),
            () -> notes.createIndex(Index.ascending("n")),
            () -> notes.find().watch((_, _) -> {}),
            () -> database(ann).collection("notes"))
        .forEach(DroppedCollectionTest::assertNamesTheRemedies);
    assertThat(database(ann).restoreCollection("notes").find().toList())
        .containsExactly(Document.of("_id", "first"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createCollection_onANewDeviceBeforeItsFirstSync_doesNotUndoTheDrop(boolean isPrivate) {
    create(isPrivate);
    TestDevice bob = add("bob");
    network.disconnectAll();
    database(ann).createCollection("till").insertOne(Document.of("_id", "ann"));
    database(ann).dropCollectionEverywhere("till");
    database(bob).createCollection("till").insertOne(Document.of("_id", "bob"));

    network.heal();
    network.settle();

    for (TestDevice device : List.of(ann, bob)) {
      assertThat(database(device).collectionNames()).containsExactly("album", "notes");
    }
    database(bob).restoreCollection("till");
    network.settle();
    assertThat(database(ann).collection("till").countDocuments()).isEqualTo(2);
  }

  @Test
  void createCollection_afterTheErasureOfADroppedCollection_startsEmpty() {
    create(true);
    Database database = database(ann);
    database.dropCollectionEverywhere("notes");
    database.eraseCollection("notes");

    assertThatThrownBy(() -> database.restoreCollection("notes"))
        .isInstanceOf(UnknownCollectionException.class);
    assertThat(database.createCollection("notes").countDocuments()).isZero();
  }
}
