package dev.pleach.replica.internal.feature.remote;

import dev.pleach.port.StorageException;

/**
 * Thrown if this device's log was deleted after the last listing of its folder, as happens after an
 * erasure on another device, or was replaced by an older record or by the record of a second sync
 * on this device. The next full sync continues the log of the second sync, or starts a new log.
 */
final class LogDeletedException extends StorageException {
  private static final long serialVersionUID = 1L;

  LogDeletedException(String address) {
    super(
        address + ": the log of this device was deleted or restored while the device was writing");
  }
}
