package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.Store;
import java.util.function.Predicate;

/** Reads the records that count the chunks which this device has uploaded to each storage. */
public final class UploadProgress {
  private UploadProgress() {}

  /** Returns true if this device has used a remote storage whose record has a matching name. */
  public static boolean exists(Store store, Predicate<String> names) {
    boolean[] isFound = {false};
    store
        .states()
        .forEach(StoreSchema.Records.UPLOADED_CHUNKS, (name, _) -> isFound[0] |= names.test(name));
    return isFound[0];
  }
}
