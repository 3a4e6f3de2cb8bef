package dev.pleach.port.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.Connection;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the flow control of {@link SendQueue}. */
class SendQueueTest {
  private static final int FRAME_COST = 10;

  private final List<String> closed = new ArrayList<>();
  private final SendQueue queue = new SendQueue(new Closed(), FRAME_COST, 100, 200);
  private int sendings;

  /** A fake connection that records the reasons with which it is closed. */
  private final class Closed implements Connection {
    @Override
    public PeerId remote() {
      return new PeerId(PublicKey.of(new byte[32]));
    }

    @Override
    public boolean isDialler() {
      return true;
    }

    @Override
    public int frameBytesMax() {
      return 90;
    }

    @Override
    public boolean send(byte[] frame) {
      return queue.send(frame, () -> sendings++);
    }

    @Override
    public void consumed(int frameBytes) {}

    @Override
    public void close(String reason) {
      closed.add(reason);
    }
  }

  private boolean send(int bytes) {
    return queue.send(new byte[bytes], () -> sendings++);
  }

  @Test
  void sender_isToWaitFromTheFirstBoundOn_andMayGoOnOnceHalfIsLeft() {
    assertThat(send(30)).isTrue();
    assertThat(send(50)).isFalse();
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(queue.next(1_000)).hasValueSatisfying(frame -> assertThat(frame).hasSize(30));
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(queue.next(1_000)).isPresent();
    assertThat(queue.isWritableAgain()).isTrue();
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(send(30)).isTrue();
    assertThat(sendings).isEqualTo(3);
  }

  @Test
  void senderThatDoesNotWait_isCutOff() {
    assertThat(send(90)).isFalse();
    assertThat(send(90)).isFalse();
    assertThat(closed).isEmpty();
    assertThat(send(1)).isFalse();
    assertThat(closed).singleElement().asString().contains("did not wait");
    assertThat(sendings).isEqualTo(2);
  }

  @Test
  void frameThatCostsTooMuch_staysTheNext() {
    assertThat(send(30)).isTrue();
    assertThat(queue.next(39)).isEmpty();
    assertThat(queue.next(40)).isPresent();
    assertThat(queue.next(40)).isEmpty();
  }

  @Test
  void framesOfNoOrTooManyBytes_areRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> send(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> send(91))
        .withMessageContaining("1 to 90");
  }

  @Test
  void afterTheEnd_framesAreDropped() {
    assertThat(send(90)).isFalse();
    queue.end();
    assertThat(send(90)).isTrue();
    assertThat(queue.next(1_000)).isEmpty();
    assertThat(sendings).isEqualTo(1);
  }
}
