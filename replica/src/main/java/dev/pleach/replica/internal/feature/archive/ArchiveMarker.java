package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.replica.internal.ArchiveSeries;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A section among the chunks of an archive that describes other data
 * (docs/spec/archives.md#markers). A marker is encoded like a chunk. The digest of the manifest at
 * its start tells a marker from a chunk.
 *
 * @param number a number whose meaning depends on the kind
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ArchiveMarker(Kind kind, long number, byte[] body) {
  private static final int ID_BYTES = 32;
  private static final int POSITION_BYTES = 2 * Integer.BYTES + 3 * Long.BYTES;
  private static final int HEADER_BYTES = ID_BYTES + 1 + Long.BYTES;

  /** The order of the constants is a part of the format. */
  enum Kind {
    /** Precedes all chunks. The number estimates how many follow. */
    BEGIN,
    /**
     * Contains a record of the application, or with the number 1 a {@link ArchiveSeries.Position}.
     */
    RECORD,
    /**
     * Names the hosted attachment of the chunks up to the next marker. The number is its length.
     */
    UPLOAD,
    /** Ends the archive. The number counts the sections after the blocks, except this marker. */
    END,
    /** The number counts the hosted chunks that the archive lacks. */
    OMITTED
  }

  ArchiveMarker(Kind kind, long number) {
    this(kind, number, new byte[0]);
  }

  static ArchiveMarker of(HostedChunks.Upload upload) {
    return new ArchiveMarker(
        Kind.UPLOAD, upload.bytes(), RowKeys.concat(upload.log().bytes(), upload.id().bytes()));
  }

  static ArchiveMarker of(ArchiveSeries.Position position) {
    ByteBuffer out = ByteBuffer.allocate(POSITION_BYTES);
    out.putInt(position.number()).putInt(position.count()).putLong(position.backup());
    out.putLong(position.blocks()).putLong(position.databases());
    return new ArchiveMarker(Kind.RECORD, 1, out.array());
  }

  ArchiveSeries.Position toPosition() {
    if (body.length == POSITION_BYTES) {
      ByteBuffer in = ByteBuffer.wrap(body);
      var read =
          new ArchiveSeries.Position(
              in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getLong());
      if (read.number() >= 1 && read.number() <= read.count()) {
        return read;
      }
    }
    throw new MalformedException("its position in the backup is invalid");
  }

  boolean isPosition() {
    return kind == Kind.RECORD && number == 1;
  }

  HostedChunks.Upload toUpload() {
    if (body.length != 2 * ID_BYTES) {
      throw new MalformedException("the marker of a hosted attachment has a wrong length");
    }
    return new HostedChunks.Upload(
        ScopeId.of(Arrays.copyOf(body, ID_BYTES)),
        Digest.of(Arrays.copyOfRange(body, ID_BYTES, body.length)),
        number);
  }

  byte[] encode(Cid manifest) {
    return ByteBuffer.allocate(HEADER_BYTES + body.length)
        .put(manifest.digest().bytes())
        .put((byte) kind.ordinal())
        .putLong(number)
        .put(body)
        .array();
  }

  static boolean isMarker(Cid manifest, byte[] bytes) {
    return bytes.length >= HEADER_BYTES
        && Arrays.equals(manifest.digest().bytes(), Arrays.copyOf(bytes, ID_BYTES));
  }

  static ArchiveMarker decode(byte[] bytes) {
    int kind = bytes[ID_BYTES] & 0xff;
    long number = ByteBuffer.wrap(bytes).getLong(ID_BYTES + 1);
    if (kind >= Kind.values().length || number < 0) {
      throw new MalformedException("a marker has the kind " + kind + " and the number " + number);
    }
    return new ArchiveMarker(
        Kind.values()[kind], number, Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }
}
