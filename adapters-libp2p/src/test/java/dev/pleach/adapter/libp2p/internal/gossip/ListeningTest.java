package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests how {@link Listening} queues messages for a slow listener. */
class ListeningTest {
  private static final PeerId ALICE = new PeerId(Village.key(1).publicKey());

  private final Queue<Runnable> later = new ArrayDeque<>();
  private final List<Integer> heard = new ArrayList<>();
  private final Listening listening =
      new Listening((from, message) -> heard.add(message.length), later::add);

  private void run() {
    for (Runnable next = later.poll(); next != null; next = later.poll()) {
      next.run();
    }
  }

  @Test
  void messagesWait_upToFourMebibytes() {
    int size = Listening.WAITING_BYTES_MAX / 64 - Listening.ENTRY_BYTES;
    for (int i = 0; i < 65; i++) {
      listening.offer(ALICE, new byte[size]);
    }
    run();
    assertThat(heard).hasSize(64);
    listening.offer(ALICE, new byte[1]);
    run();
    assertThat(heard).hasSize(65);
  }

  @Test
  void closedListener_hearsNothingThatWaited() {
    listening.offer(ALICE, new byte[1]);
    listening.close();
    run();
    assertThat(heard).isEmpty();
  }
}
