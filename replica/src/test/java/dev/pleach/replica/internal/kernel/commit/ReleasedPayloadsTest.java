package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.Histories;
import dev.pleach.replica.SubscribedReplica;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests merges that need the payloads that a long history has released from memory. */
@Tag("long")
class ReleasedPayloadsTest {
  private static final DocumentName NAME = Histories.NAME;
  private static final DocumentId ID = NAME.documentId();
  private static final Path TITLE = Path.of("title");
  private static final int LONG_FILLER_BYTES = 150_000;

  /** A device with a history, and a device that has only the first block of the history. */
  private static final class Devices {
    final SubscribedReplica first = new SubscribedReplica(1);
    final SubscribedReplica second = new SubscribedReplica(2);

    Devices(int fillerBytes, boolean deletes) {
      first.await(
          first.replica.edit(
              NAME,
              (editor, now) ->
                  editor.set(TITLE, Value.of("an old hedge")).set(Path.of("kept"), Value.of(1))));
      second.receive(first, "doc");
      first.await(
          first.replica.edit(NAME, (editor, now) -> editor.insertText(TITLE, 0, "first: ")));
      for (int i = 0; i < 20; i++) {
        Value filler = Value.of(Arrays.copyOf(new byte[] {(byte) i}, fillerBytes));
        first.await(
            first.replica.edit(NAME, (editor, now) -> editor.set(Path.of("filler"), filler)));
      }
      first.await(first.replica.edit(NAME, (editor, now) -> editor.unset(Path.of("filler"))));
      if (deletes) {
        first.await(first.replica.edit(NAME, (editor, now) -> editor.clear()));
      }
      second.await(
          second.replica.edit(NAME, (editor, now) -> editor.insertText(TITLE, 7, "green ")));
    }

    Value read() {
      return first.await(first.replica.read(ID)).orElseThrow().toValue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void concurrentEdit_longHistory_mergesLikeShortHistory(boolean deletes) {
    Devices small = new Devices(1, deletes);
    Devices large = new Devices(LONG_FILLER_BYTES, deletes);
    small.first.receive(small.second, "doc");
    large.first.receive(large.second, "doc");
    assertThat(large.read()).isEqualTo(small.read());
    assertThat(large.read().toString()).contains("first: an old green hedge", "kept");
    large.first.crash();
    assertThat(large.read()).isEqualTo(small.read());
  }

  @Test
  void concurrentEdit_releasedPayloadIsUnreadableOnce_mergesAtNextRead() {
    Devices large = new Devices(LONG_FILLER_BYTES, true);
    // A delete is merged with the next block, and only overriding a merged delete needs a replay.
    large.first.await(large.first.replica.edit(NAME, (editor, now) -> editor.clear()));
    Cid old = large.first.storedBlocks(ID).get(1).block().cid();
    large.first.store.corrupt(old);
    List<SignedBlock> concurrent = large.second.storedBlocks(ID);
    var _ = SubscribedReplica.deliver(large.first.replica, NAME, concurrent);
    large.first.scheduler.runTasks(1);
    assertThat(large.first.store.corruptReads()).as("reads of the released payload").isPositive();

    large.first.store.repair(old);
    large.first.receive(NAME, concurrent);
    assertThat(large.read().toString()).contains("first: an old green hedge", "kept");
  }
}
