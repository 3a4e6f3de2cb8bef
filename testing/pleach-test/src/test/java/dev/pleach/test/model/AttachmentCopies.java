package dev.pleach.test.model;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Finds the copies of an attachment that {@code isLocal} does not report. */
public final class AttachmentCopies {
  private AttachmentCopies() {}

  /** Returns true if the files of a sync folder include the root chunk, which is uploaded last. */
  public static boolean isInFolder(List<byte[]> files, Attachment photo) {
    return files.stream().map(Digest::sha256).anyMatch(ApiBridge.chunk(photo)::equals);
  }

  /**
   * Returns true if the disk of a device has all chunks of an attachment of a hosted private
   * database.
   */
  public static boolean isHosted(TestDevice device, Attachment photo) {
    byte[] id = idOf(photo);
    long[] bytes = {0};
    NetworkInspector.disk(device)
        .copy()
        .open()
        .indexes()
        .scan(
            "hosted-chunk",
            new byte[0],
            new byte[0],
            (key, chunk) -> {
              bytes[0] +=
                  Arrays.equals(key, key.length - id.length, key.length, id, 0, id.length)
                      ? chunk.length
                      : 0;
              return true;
            });
    return bytes[0] > photo.length();
  }

  private static byte[] idOf(Attachment photo) {
    Value fields = ((Value.MapValue) ApiBridge.toValue(photo)).entries().get("$attachment");
    byte[] key = ((Value.ByteString) ((Value.MapValue) fields).entries().get("key")).bytes();
    byte[] prefix = "attachment".getBytes(StandardCharsets.US_ASCII);
    return Digest.sha256(
            ByteBuffer.allocate(prefix.length + key.length).put(prefix).put(key).array())
        .bytes();
  }
}
