package dev.pleach.replica;

import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * An anomaly in one device's log in a remote storage. An anomaly never causes a loss of local data.
 * Logs are read repeatedly, and data that the storage cannot provide may still arrive from a peer.
 */
public sealed interface StorageFinding {
  /** Returns the name of the log's record in the storage. */
  String name();

  /**
   * Returns the device that writes the log, or empty if the record does not identify the device.
   */
  Optional<PeerId> writer();

  /** Returns a human-readable description. */
  String text();

  /**
   * The log refers to data that is missing or unreadable. The data has not reached the storage yet,
   * or was lost.
   *
   * @param entries the number of affected log entries
   * @param reason a description of the failure
   */
  record Incomplete(String name, Optional<PeerId> writer, long entries, String reason)
      implements StorageFinding {
    @Override
    public String text() {
      return "incomplete: " + reason;
    }
  }

  /**
   * A later release of Pleach writes the log. This device lacks the data of the log until the
   * device is upgraded. The log is intact, and may have the only copy of a write.
   */
  record NewerLevel(String name, Optional<PeerId> writer) implements StorageFinding {
    @Override
    public String text() {
      return "from a later version of Pleach: upgrade Pleach on this device, and keep the log";
    }
  }

  /**
   * Another device has read a newer record of the log than the storage returns to this device.
   *
   * @param number the number of the record that this device has received
   * @param newest the number of the newest record that any device has read
   */
  record Stale(String name, Optional<PeerId> writer, long number, long newest)
      implements StorageFinding {
    @Override
    public String text() {
      return "stale: record " + newest + " exists, " + number + " has been received so far";
    }
  }

  /**
   * The storage returns an older record than before, because the storage was restored from a backup
   * or withholds data. The finding ends when the writer continues the log or starts a new log.
   *
   * @param seen the number of the record that was read earlier
   * @param offered the number of the record that the storage returns now
   */
  record RolledBack(String name, Optional<PeerId> writer, long seen, long offered)
      implements StorageFinding {
    @Override
    public String text() {
      return "rolled back: record "
          + seen
          + " was read earlier, but the storage now returns record "
          + offered;
    }
  }

  /**
   * Two records of the log have the same number, because two devices use the same data, such as a
   * copied disk. Both records are read. Reported once.
   *
   * @param number the number of both records
   */
  record Forked(String name, Optional<PeerId> writer, long number) implements StorageFinding {
    @Override
    public String text() {
      return "forked: two records have the number " + number + ", and both are read";
    }
  }
}
