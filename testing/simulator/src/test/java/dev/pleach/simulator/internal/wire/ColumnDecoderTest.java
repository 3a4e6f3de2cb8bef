package dev.pleach.simulator.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that a decoder written only from the specification of the columnar format can read the
 * engine's output.
 */
class ColumnDecoderTest {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);

  private final Random random = new Random(5);
  private int todos;

  private void edit(DocumentEditor editor) {
    switch (random.nextInt(5)) {
      case 0 -> {
        editor.push(Path.of("todos"), List.of(Value.of(Map.of("done", Value.of(false)))));
        todos++;
      }
      case 1 -> editor.set(Path.of("title"), Value.of("é".repeat(random.nextInt(4))));
      case 2 -> editor.increment(Path.of("count"), Value.of(random.nextInt(3)));
      case 3 -> editor.insertText(Path.of("text"), 0, "ab𝄞").deleteText(Path.of("text"), 1, 1);
      default -> {
        if (todos > 0) {
          editor.set(
              Path.of("todos").index(random.nextInt(todos)).key("done"),
              Value.of(random.nextInt()));
        }
      }
    }
  }

  /** Returns the blocks of a document that two authors edit sequentially. */
  private List<SignedBlock> history() {
    DocumentCrdt crdt = new DocumentCrdt(ContainerType.MAP);
    DocumentState state = crdt.empty();
    EventGraph<Payload> graph = new EventGraph<>();
    List<SignedBlock> history = new ArrayList<>();
    List<Optional<Block>> tips = new ArrayList<>(List.of(Optional.empty(), Optional.empty()));
    List<Block> heads = List.of();
    for (int i = 0; i < 300; i++) {
      DocumentEditor editor = DocumentEditor.on(state);
      if (i == 0) {
        editor.make(Path.of("text"), ContainerType.TEXT);
      }
      edit(editor);
      Payload payload = editor.finish();
      int author = random.nextInt(2);
      byte[] key = new byte[32];
      key[0] = (byte) author;
      Block block =
          Block.append(
              AuthorId.of(key),
              DOCUMENT,
              tips.get(author),
              heads,
              payload.opCount(),
              payload.bytes());
      int from = graph.size();
      graph.append(block, payload);
      crdt.advance(state, graph, from);
      tips.set(author, Optional.of(block));
      heads = List.of(block);
      history.add(new SignedBlock(block, Optional.empty()));
    }
    return history;
  }

  @Test
  void blocks_encodedByEngine_areDecodedPerSpecification() {
    List<SignedBlock> allBlocks = history();
    for (List<SignedBlock> run : List.of(allBlocks, allBlocks.subList(100, 300))) {
      ByteBuffer bytes = ByteBuffer.wrap(BlockColumns.write(run)).position(12);
      int rawLength = bytes.getInt();
      byte[] body = ColumnDecoder.readBytes(bytes, bytes.remaining());
      List<byte[]> read = new PackBodyDecoder(DOCUMENT.bytes(), 2, rawLength, body).blocks();
      assertThat(read)
          .containsExactlyElementsOf(run.stream().map(signed -> signed.block().bytes()).toList());
    }
  }
}
