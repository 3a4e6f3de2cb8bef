package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.OpenBody;
import java.util.List;

/** Provides the blocks and the first steps of tests that drive only one side of an exchange. */
abstract class OneSideFixture extends ExchangeFixture {
  static final long RETRY = 800 * MILLI;
  static final long ACK_TIMEOUT = 6_400 * MILLI;

  final List<SignedBlock> root = shared(chain(1, 1));
  final List<SignedBlock> later = after(root, 2);
  final List<SignedBlock> other = chain(2, 1);

  /** Makes B the responder of an initiator that is only behind. */
  String startSending() {
    b.add(later);
    return b.receive(open(1, a.document));
  }

  /** Makes B wait for the rest of a list of tips. */
  void startCollecting() {
    assertThat(b.receive(open(1, heads(later), 3, new OpenBody.Listed(false, NO_TIPS)))).isEmpty();
  }
}
