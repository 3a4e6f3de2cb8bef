package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Sets the fields of one document that already contains all of them. Each change becomes a
 * hash-linked block, which is merged before the next change. The content of the document is read
 * once at the end.
 */
final class SetFieldsWork implements PleachPeer.Work {
  private static final AuthorId AUTHOR = BlockGenerator.author(0);
  private static final DocumentId DOCUMENT = BenchmarkReplica.document("fields").documentId();

  private static final int FIELDS_PER_INITIAL_BLOCK = 10_000;

  private final List<Transaction> changes;
  private final List<Block> initialBlocks = new ArrayList<>();
  private final DocumentState initialState;
  private final List<Block> blocks = new ArrayList<>();
  private EventGraph<Payload> graph = new EventGraph<>();
  private DocumentState state = DocumentCrdt.MAP.empty();
  private Optional<Block> tip = Optional.empty();

  SetFieldsWork(History history) {
    changes = history.transactions();
    for (int from = 0; from < changes.size(); from += FIELDS_PER_INITIAL_BLOCK) {
      initialBlocks.add(
          commit(
              IntStream.range(from, Math.min(changes.size(), from + FIELDS_PER_INITIAL_BLOCK))
                  .mapToObj(field -> set(field, ""))
                  .toList()));
    }
    initialState = state.copy();
  }

  private static String name(int field) {
    return "field" + field;
  }

  private static Op set(int field, String value) {
    ContainerRef container = ContainerRef.ROOT.child(name(field), ContainerType.REGISTER);
    return Op.value(OpKind.SET, container, Value.of(value));
  }

  private Block commit(List<Op> ops) {
    Payload payload = Payload.of(ops);
    Block block =
        Block.append(AUTHOR, DOCUMENT, tip, List.of(), payload.opCount(), payload.bytes());
    int from = graph.size();
    graph.append(block, payload);
    state = DocumentCrdt.MAP.advance(state, graph, from);
    tip = Optional.of(block);
    blocks.add(block);
    return block;
  }

  @Override
  public void prepare() {
    graph = new EventGraph<>();
    initialBlocks.forEach(block -> graph.append(block, Payload.of(block)));
    state = initialState.copy();
    tip = Optional.of(initialBlocks.get(initialBlocks.size() - 1));
    blocks.clear();
    blocks.addAll(initialBlocks);
  }

  @Override
  public long storedBytes() {
    return HistoryBlocks.storedBytes(blocks);
  }

  @Override
  public String run() {
    for (Transaction change : changes) {
      Patch set = change.patches().get(0);
      commit(List.of(set(set.position(), set.inserted())));
    }
    DocumentSnapshot snapshot = state.snapshot();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < changes.size(); i++) {
      text.append(snapshot.get(Path.of(name(i))).map(SetFieldsWork::text).orElse("nothing"))
          .append('\n');
    }
    return text.toString();
  }

  private static String text(Value value) {
    return ((Value.Text) value).value();
  }
}
