package dev.pleach.docdb;

import dev.pleach.docdb.internal.attachment.AttachmentLayout;
import dev.pleach.docdb.internal.attachment.AttachmentWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;

/**
 * An output stream that writes the content of a new attachment, for callers that produce the bytes
 * incrementally and have no input stream. Obtain an instance from {@link Attachments#begin}.
 *
 * <p>The attachment exists once {@link #finish} has returned. {@link #close} has no effect, so a
 * wrapping stream may be closed first. The bytes of an unfinished stream are deleted by {@link
 * #abort}, after a day without a write, or soon after the next start.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class AttachmentOutput extends OutputStream {
  private final AttachmentWriter writer;
  private final String mediaType;
  private final byte[] buffer = new byte[AttachmentLayout.PIECE_BYTES];
  private int count;
  private boolean isFinished;

  AttachmentOutput(AttachmentWriter writer, String mediaType) {
    this.writer = writer;
    this.mediaType = mediaType;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  /**
   * Appends bytes to the attachment.
   *
   * @throws IOException if the total length exceeds {@link Attachments#LENGTH_MAX}
   * @throws dev.pleach.port.StoreException if the bytes cannot be stored
   */
  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    Objects.checkFromIndexSize(from, length, bytes.length);
    requireOpen();
    int position = from;
    while (position < from + length) {
      if (count == buffer.length) {
        writer.add(buffer.clone(), Attachments.LENGTH_MAX);
        count = 0;
      }
      int copied = Math.min(buffer.length - count, from + length - position);
      System.arraycopy(bytes, position, buffer, count, copied);
      count += copied;
      position += copied;
    }
  }

  private void requireOpen() {
    if (isFinished) {
      throw new IllegalStateException("the attachment is finished or aborted; begin another one");
    }
  }

  /**
   * Completes the attachment and returns it once all of its content is durable. No more bytes can
   * be written afterwards.
   */
  public Attachment finish() throws IOException {
    requireOpen();
    isFinished = true;
    writer.add(Arrays.copyOf(buffer, count), Attachments.LENGTH_MAX);
    return new Attachment(writer.finish(), mediaType);
  }

  /** Discards the bytes that were written. Has no effect after {@link #finish} has returned. */
  public void abort() {
    isFinished = true;
    writer.abort();
  }
}
