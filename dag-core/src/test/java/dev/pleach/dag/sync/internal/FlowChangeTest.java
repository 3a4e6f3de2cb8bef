package dev.pleach.dag.sync.internal;

import static dev.pleach.dag.sync.internal.ExchangeRun.DOCUMENT;
import static dev.pleach.dag.sync.internal.ExchangeRun.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.SessionPair.Side;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a side selects no more blocks for a peer once its flow limit forbids sending. */
class FlowChangeTest {
  private final SessionPair pair = new SessionPair(SessionOptions.DEFAULT);

  private void store(String text) {
    GraphPair graphs = GraphPair.parse(text);
    List<SignedBlock> blocks = graphs.blocks(DOCUMENT, 1);
    for (Side side : pair.sides) {
      for (int i = 0; i < blocks.size(); i++) {
        if (graphs.nodes().get(i).sides().contains(side.name)) {
          side.replica.store(side.scope, NAME, blocks.get(i));
        }
      }
    }
  }

  private static long blockCount(Side side) {
    return side.replica.find(DOCUMENT).map(TestDocument::blockCount).orElse(0L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "x...AB,x.0..A,y..0.B | BOTH | 3",
        "x...AB,x.0..A,y..0.B | IN   | 2",
        "x...AB,x.0..A,x.0..B | IN   | 2"
      })
  void exchange_flowChangesAfterOpen_sendsBlocksOnlyIfAllowed(
      String graphs, Flow limit, long blocksAtB) {
    pair.connect();
    pair.runUntilQuiescent();
    store(graphs);
    pair.a.session().wish(DOCUMENT, pair.now);
    pair.now += 200 * SyncSimulation.MILLI;
    pair.a.tick();
    assertThat(pair.a.session().openExchanges()).isOne();

    pair.a.replica.flowLimit = limit;
    pair.dropped = message -> message instanceof Message.ScopeDigests;
    pair.runUntilQuiescent();

    assertThat(blockCount(pair.a)).isEqualTo(3);
    assertThat(blockCount(pair.b)).isEqualTo(blocksAtB);
    for (Side side : pair.sides) {
      assertThat(side.session().openExchanges()).isZero();
      assertThat(side.outputs)
          .doesNotHaveAnyElementsOfTypes(
              SessionOutput.ExchangeFailed.class, SessionOutput.PeerFault.class);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "x...A         | BOTH | 1",
        "x...A         | IN   | 0",
        "x...AB,x.0..A | BOTH | 2",
        "x...AB,x.0..A | IN   | 1"
      })
  void push_flowChangesWhileQueued_sendsBlocksOnlyIfAllowed(
      String graphs, Flow limit, long blocksAtB) {
    store(graphs);
    pair.connect();
    pair.a.session().blocked();
    pair.runUntilQuiescent();
    assertThat(pair.a.session().unsettledDocuments()).isOne();

    pair.a.replica.flowLimit = limit;
    pair.dropped = message -> message instanceof Message.ScopeDigests;
    pair.a.session().writable(pair.now);
    pair.a.drain(0);
    pair.runUntilQuiescent();

    assertThat(blockCount(pair.b)).isEqualTo(blocksAtB);
    assertThat(pair.a.session().isIdle()).isTrue();
  }
}
