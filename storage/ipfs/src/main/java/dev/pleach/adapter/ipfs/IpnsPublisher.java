package dev.pleach.adapter.ipfs;

import dev.pleach.port.StorageException;
import dev.pleach.port.support.JoinableThreads;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a folder of the IPFS node under an IPNS name. Publishing can take several minutes, so
 * it runs on a worker thread, one operation at a time. All changes that are made during one
 * operation are published together by the next operation.
 */
final class IpnsPublisher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IpnsPublisher.class);
  private static final String TIMEOUT = "150s";
  private static final int CLOSE_SECONDS_MAX = 60;
  private static final int IDLE_SECONDS_MAX = 5;

  private final KuboClient node;
  private final String key;
  private final JoinableThreads threads = new JoinableThreads("pleach-ipfs");

  /** Runs one operation and queues at most one more, which is sufficient. */
  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          1,
          1,
          IDLE_SECONDS_MAX,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(1),
          threads,
          new ThreadPoolExecutor.DiscardPolicy());

  private Optional<String> published = Optional.empty();
  private Optional<String> lastFailure = Optional.empty();

  /**
   * Creates the publisher without contacting the node.
   *
   * @param key the name of both the IPNS key and the folder in the node
   */
  IpnsPublisher(KuboClient node, String key) {
    this.node = node;
    this.key = key;
    executor.allowCoreThreadTimeOut(true);
  }

  /** Schedules the publication of the current contents of the folder. */
  void publish() {
    executor.execute(this::publishNow);
  }

  private synchronized void publishNow() {
    try {
      Optional<String> root =
          node.callOrThrow("files/stat", "arg", "/" + key).objects().stream()
              .flatMap(stat -> Optional.ofNullable(stat.get("Hash")).stream())
              .findFirst();
      if (root.isPresent() && !root.equals(published)) {
        publish(root.get());
        published = root;
      }
      lastFailure = Optional.empty();
    } catch (StorageException e) {
      if (!lastFailure.equals(Optional.ofNullable(e.getMessage()))) {
        LOG.warn(
            "other devices cannot see the latest changes yet: {}; publishing will be retried",
            e.getMessage());
      }
      lastFailure = Optional.ofNullable(e.getMessage());
    }
  }

  private void publish(String root) {
    node.callOrThrow(
        "name/publish",
        "arg",
        "/ipfs/" + root,
        "key",
        key,
        "ttl",
        "1m",
        "allow-offline",
        "true",
        "timeout",
        TIMEOUT);
  }

  /** Waits up to one minute until the latest changes are published. */
  @Override
  public void close() {
    executor.shutdown();
    threads.join(CLOSE_SECONDS_MAX);
  }
}
