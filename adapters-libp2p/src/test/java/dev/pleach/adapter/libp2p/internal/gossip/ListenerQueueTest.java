package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests how {@link ListenerQueue} queues messages for a slow listener. */
class ListenerQueueTest {
  private static final PeerId ALICE = new PeerId(GossipNetwork.key(1).publicKey());

  private final Queue<Runnable> pendingTasks = new ArrayDeque<>();
  private final List<Integer> received = new ArrayList<>();
  private final ListenerQueue queue =
      new ListenerQueue((from, message) -> received.add(message.length), pendingTasks::add);

  private void runPendingTasks() {
    for (Runnable next = pendingTasks.poll(); next != null; next = pendingTasks.poll()) {
      next.run();
    }
  }

  @Test
  void offer_aboveFourMebibytes_dropsMessage() {
    int size = ListenerQueue.QUEUED_BYTES_MAX / 64 - ListenerQueue.ENTRY_BYTES;
    for (int i = 0; i < 65; i++) {
      queue.offer(ALICE, new byte[size]);
    }
    runPendingTasks();
    assertThat(received).hasSize(64);
    queue.offer(ALICE, new byte[1]);
    runPendingTasks();
    assertThat(received).hasSize(65);
  }

  @Test
  void close_discardsQueuedMessages() {
    queue.offer(ALICE, new byte[1]);
    queue.close();
    runPendingTasks();
    assertThat(received).isEmpty();
  }
}
