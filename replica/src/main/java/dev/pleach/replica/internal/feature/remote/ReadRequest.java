package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import java.util.Optional;

/**
 * The part of a {@link LogRecord} with which a writer asks other devices to report that they have
 * read the log (docs/spec/logs.md#confirmations).
 *
 * @param number the record number that readers should report, or 0 if the writer needs no report
 * @param chunkList the newest {@link ChunkList} whose chunks a reader must find before its report
 */
record ReadRequest(long number, Optional<Digest> chunkList) {
  static final ReadRequest NONE = new ReadRequest(0, Optional.empty());
}
