package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the node's page groups and describes commits. */
class CommitGroupTest {
  private static final Value ID = Value.of("note");

  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
  private final Collection notes = ApiBridge.createDatabase(pleach).createCollection("notes");

  @BeforeEach
  void insertNote() {
    notes.insertOne(Document.of("_id", ID, "text", "old text", "title", ""));
  }

  @AfterEach
  void close() {
    pleach.close();
  }

  @Test
  void changes_typingWithCorrection_showsRemainingText() {
    edit(8, 0, "🌳");
    edit(10, 0, "x");
    edit(10, 1, "");
    edit(10, 0, "s");
    assertThat(rows(notes.history(ID))).containsExactly("text: inserted \"🌳s\"");
  }

  @Test
  void changes_editsAtTwoPositions_describesEachPosition() {
    edit(7, 1, "");
    edit(6, 1, "");
    edit(0, 3, "n");
    edit(1, 0, "ew");
    assertThat(rows(notes.history(ID)))
        .containsExactly("text: deleted 2 characters; text: replaced 3 characters with \"new\"");
  }

  @Test
  void group_otherChanges_startNewGroups() {
    edit(0, 0, "a");
    notes.updateOne(Filter.all(), Update.editText("title", 0, 0, "b"));
    notes.updateOne(Filter.all(), Update.set("due", Instant.EPOCH));
    notes.updateOne(Filter.all(), Update.set("due", "never"));
    assertThat(rows(notes.history(ID)))
        .containsExactly(
            "text: inserted \"a\"",
            "title: inserted \"b\"",
            "due = 1970-01-01 00:00:00 UTC",
            "due = \"never\"");
  }

  @Test
  void group_pauseOrOtherAuthorOrBranchOrMerge_startsNewGroup() {
    edit(0, 0, "a");
    edit(1, 0, "b");
    edit(2, 0, "c");
    AuthorId self = pleach.replica().authorId();
    assertThat(rowsWithLastCommit(self, 300, List.of(2))).hasSize(1);
    assertThat(rowsWithLastCommit(self, 301, List.of(2))).as("pause").hasSize(2);
    assertThat(rowsWithLastCommit(AuthorId.of(new byte[32]), 0, List.of(2)))
        .as("author")
        .hasSize(2);
    assertThat(rowsWithLastCommit(self, 0, List.of(1))).as("branch").hasSize(3);
    assertThat(rowsWithLastCommit(self, 0, List.of(2, 0))).as("merge").hasSize(2);
  }

  private void edit(int position, int deleted, String inserted) {
    notes.updateOne(Filter.all(), Update.editText("text", position, deleted, inserted));
  }

  /** Returns the rows for a history whose last commit has the given metadata. */
  private List<String> rowsWithLastCommit(
      AuthorId author, int pauseSeconds, List<Integer> parentIndexes) {
    List<Revision> history = new ArrayList<>(notes.history(ID));
    Revision last = history.remove(history.size() - 1);
    List<Cid> parents = parentIndexes.stream().map(i -> history.get(i).commit()).toList();
    Optional<Instant> time =
        history.get(history.size() - 1).time().map(one -> one.plusSeconds(pauseSeconds));
    history.add(
        new Revision(
            last.commit(),
            author,
            last.seq(),
            last.height(),
            1,
            parents,
            true,
            time,
            "",
            false,
            ""));
    return rows(history);
  }

  /** Returns the description of each group after the insertion of the document. */
  private List<String> rows(List<Revision> history) {
    Map<Cid, Block> blocks =
        AdminApi.await(pleach.replica().history(notes.documentId(ID))).stream()
            .collect(Collectors.toMap(Block::cid, block -> block));
    return CommitGroup.group(history, blocks).stream()
        .skip(1)
        .map(group -> String.join("; ", group.changes()))
        .toList();
  }
}
