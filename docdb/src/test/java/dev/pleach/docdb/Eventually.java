package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Waits for the documents and change events that the commits of another peer produce. */
public final class Eventually {
  private static final int TIMEOUT_SECONDS = 60;

  private Eventually() {}

  /** A listener that records the change events that it receives. */
  public static final class RecordingListener implements ChangeListener {
    private final BlockingQueue<ChangeEvent> events = new LinkedBlockingQueue<>();

    @Override
    public void changed(ChangeEvent event) {
      events.add(event);
    }

    public ChangeEvent next() {
      try {
        ChangeEvent event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(event).as("an event before the timeout").isNotNull();
        return event;
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    public List<ChangeEvent> all() {
      return List.copyOf(events);
    }
  }

  /** Waits until the collection contains the given document. */
  public static void contains(Collection collection, Document document) {
    Value id = document.id().orElseThrow();
    await().untilAsserted(() -> assertThat(collection.findById(id)).contains(document));
  }

  /** Waits until the collection contains no document with the given id. */
  public static void doesNotContain(Collection collection, Object id) {
    await().untilAsserted(() -> assertThat(collection.findById(id)).isEmpty());
  }
}
