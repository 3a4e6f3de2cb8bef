package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.ProtoReader;
import dev.pleach.dag.codec.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One message in a log, which either lies there or is named: {@code RemoteLog.Pair} of Vac's remote
 * log, and what is ours besides (docs/spec/logs.md).
 *
 * @param address under which the storage keeps the message, sealed; empty if it lies here
 * @param id of the message
 * @param data the message, if it lies here
 * @param end id of the last message that this one says: another than {@code id} if it stands for
 *     several
 * @param seconds when that was written, since 1970 by the writer's clock
 * @param length of the message here, or of what the storage keeps, bytes
 */
@SuppressWarnings("ArrayRecordComponent") // compared by id
record LogEntry(
    Optional<Digest> address,
    Digest id,
    Optional<byte[]> data,
    Digest end,
    long seconds,
    long length) {
  private static final int REMOTE_HASH = ProtoWriter.bytesTag(1);
  private static final int LOCAL_HASH = ProtoWriter.bytesTag(2);
  private static final int DATA = ProtoWriter.bytesTag(3);
  private static final int END = ProtoWriter.bytesTag(7001);
  private static final int SECONDS = ProtoWriter.numberTag(7002);
  private static final int LENGTH = ProtoWriter.numberTag(7003);

  /** Before the digest in a CID version 1 of raw bytes by SHA-256. */
  private static final byte[] RAW_CID = {0x01, 0x55, 0x12, 0x20};

  private static final int DIGEST_BYTES = 32;

  /** Returns the address as other programs know it. */
  static byte[] cid(Digest digest) {
    return ByteBuffer.allocate(RAW_CID.length + DIGEST_BYTES)
        .put(RAW_CID)
        .put(digest.bytes())
        .array();
  }

  static Digest digestOf(byte[] cid) {
    byte[] digest = new byte[DIGEST_BYTES];
    if (cid.length != RAW_CID.length + DIGEST_BYTES
        || !ByteBuffer.wrap(cid, 0, RAW_CID.length).equals(ByteBuffer.wrap(RAW_CID))) {
      throw new MalformedException("an address of " + cid.length + " bytes that is no raw CID");
    }
    ByteBuffer.wrap(cid, RAW_CID.length, DIGEST_BYTES).get(digest);
    return Digest.of(digest);
  }

  byte[] toBytes() {
    ProtoWriter out = new ProtoWriter();
    address.ifPresent(digest -> out.bytes(REMOTE_HASH, cid(digest)));
    out.bytes(LOCAL_HASH, id.bytes());
    data.ifPresent(bytes -> out.bytes(DATA, bytes));
    if (!end.equals(id)) {
      out.bytes(END, end.bytes());
    }
    out.number(SECONDS, seconds);
    if (address.isPresent()) {
      out.number(LENGTH, length);
    }
    return out.toBytes();
  }

  static LogEntry read(byte[] bytes) {
    Optional<Digest> address = Optional.empty();
    Optional<Digest> id = Optional.empty();
    Optional<byte[]> data = Optional.empty();
    Optional<Digest> end = Optional.empty();
    long seconds = 0;
    long length = 0;
    ProtoReader in = new ProtoReader(bytes);
    while (in.next()) {
      if (in.tag() == REMOTE_HASH) {
        address = Optional.of(digestOf(in.bytes()));
      } else if (in.tag() == LOCAL_HASH) {
        id = Optional.of(digest(in.bytes()));
      } else if (in.tag() == DATA) {
        data = Optional.of(in.bytes());
      } else if (in.tag() == END) {
        end = Optional.of(digest(in.bytes()));
      } else if (in.tag() == SECONDS) {
        seconds = in.number();
      } else if (in.tag() == LENGTH) {
        length = in.number();
      }
    }
    if (id.isEmpty() || address.isPresent() == data.isPresent()) {
      throw new MalformedException("an entry that neither holds a message nor names one");
    }
    return new LogEntry(
        address,
        id.get(),
        data,
        end.orElse(id.get()),
        seconds,
        data.map(here -> (long) here.length).orElse(length));
  }

  static Digest digest(byte[] value) {
    if (value.length != DIGEST_BYTES) {
      throw new MalformedException("an id of " + value.length + " bytes");
    }
    return Digest.of(value);
  }
}
