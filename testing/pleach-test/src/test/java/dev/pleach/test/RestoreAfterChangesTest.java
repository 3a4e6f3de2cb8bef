package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.Update;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the result of a restore reports what stays different from the backup. */
class RestoreAfterChangesTest extends AlbumFixture {
  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();

  private RestoreResult restoreOn(TestDevice device) throws IOException {
    return device.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_afterDeletesUpdatesAndADrop_countsThemAndNamesTheRemedy(boolean isPrivate)
      throws IOException {
    create(isPrivate);
    List.of("a", "b", "c").forEach(id -> notes(ann).insertOne(Document.of("_id", id)));
    List<Document> backedUp = notes(ann).find().toList();
    database(ann).backup(archive);
    notes(ann).insertOne(Document.of("_id", "later"));
    assertThat(restoreOn(ann).warnings()).isEmpty();

    notes(ann).deleteMany(Filter.in("_id", List.of("a", "b")));
    notes(ann).updateOne(Filter.eq("_id", "c"), Update.set("n", 1));
    database(ann).dropCollectionEverywhere("album");
    RestoreResult result = restoreOn(ann);

    assertThat(result.deleted()).isEqualTo(2);
    assertThat(result.newer()).isOne();
    assertThat(result.warnings())
        .satisfiesExactly(
            one -> assertThat(one).contains("'album' stays dropped", "restoreCollection"),
            one -> assertThat(one).contains("2 of the archive's", "empty folder"));
    network.disconnectAll();
    TestDevice empty = network.device("empty");
    network.partition(empty);
    assertThat(restoreOn(empty).warnings()).isEmpty();
    assertThat(notes(empty).find().toList()).isEqualTo(backedUp);
  }
}
