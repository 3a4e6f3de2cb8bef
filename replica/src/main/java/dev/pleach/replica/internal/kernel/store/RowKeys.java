package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Builds the keys of rows from their parts. */
public final class RowKeys {
  private RowKeys() {}

  public static byte[] concat(byte[] first, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    return joined;
  }

  public static byte[] concat(byte[] first, byte[] second, byte[] third) {
    return concat(concat(first, second), third);
  }

  /** Returns the key at which a scan of documents continues, or empty if the page is not full. */
  public static Optional<byte[]> afterPage(List<DocumentId> page, int pageSize) {
    return page.size() < pageSize
        ? Optional.empty()
        : Optional.of(concat(page.get(page.size() - 1).bytes(), new byte[1]));
  }
}
