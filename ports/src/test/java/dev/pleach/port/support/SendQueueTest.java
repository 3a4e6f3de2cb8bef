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

  private final List<String> closeReasons = new ArrayList<>();
  private final SendQueue queue = new SendQueue(new RecordingConnection(), FRAME_COST, 100, 200);
  private int sendCallbacks;

  /** A fake connection that records the reasons with which it is closed. */
  private final class RecordingConnection implements Connection {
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
      return queue.send(frame, () -> sendCallbacks++);
    }

    @Override
    public void consumed(int frameBytes) {}

    @Override
    public void close(String reason) {
      closeReasons.add(reason);
    }
  }

  private boolean send(int bytes) {
    return queue.send(new byte[bytes], () -> sendCallbacks++);
  }

  @Test
  void send_atHighWaterMark_returnsFalseUntilHalfIsDrained() {
    assertThat(send(30)).isTrue();
    assertThat(send(50)).isFalse();
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(queue.next(1_000)).hasValueSatisfying(frame -> assertThat(frame).hasSize(30));
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(queue.next(1_000)).isPresent();
    assertThat(queue.isWritableAgain()).isTrue();
    assertThat(queue.isWritableAgain()).isFalse();
    assertThat(send(30)).isTrue();
    assertThat(sendCallbacks).isEqualTo(3);
  }

  @Test
  void send_beyondTheMaximum_closesTheConnection() {
    assertThat(send(90)).isFalse();
    assertThat(send(90)).isFalse();
    assertThat(closeReasons).isEmpty();
    assertThat(send(1)).isFalse();
    assertThat(closeReasons).singleElement().asString().contains("did not wait");
    assertThat(sendCallbacks).isEqualTo(2);
  }

  @Test
  void next_frameExceedsTheCostLimit_staysQueued() {
    assertThat(send(30)).isTrue();
    assertThat(queue.next(39)).isEmpty();
    assertThat(queue.next(40)).isPresent();
    assertThat(queue.next(40)).isEmpty();
  }

  @Test
  void send_emptyOrOversizedFrame_throws() {
    assertThatIllegalArgumentException().isThrownBy(() -> send(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> send(91))
        .withMessageContaining("1 to 90");
  }

  @Test
  void send_afterEnd_dropsTheFrame() {
    assertThat(send(90)).isFalse();
    queue.end();
    assertThat(send(90)).isTrue();
    assertThat(queue.next(1_000)).isEmpty();
    assertThat(sendCallbacks).isEqualTo(1);
  }
}
