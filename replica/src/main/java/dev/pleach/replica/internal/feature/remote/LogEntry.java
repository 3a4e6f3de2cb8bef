package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.port.ContentStore;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One entry of a log in a remote storage, which either contains a message inline or references it
 * by address. The format is {@code RemoteLog.Pair} of Vac's remote log, with additional fields
 * (docs/spec/logs.md).
 *
 * @param address the address of the encrypted message in the storage; empty if the message is
 *     inline
 * @param id the id of the message
 * @param data the message, if it is inline
 * @param end the id of the last original message that this entry covers; differs from {@code id} if
 *     several messages were merged
 * @param seconds when that last message was written, in seconds since 1970 by the writer's clock
 * @param length the length in bytes of the inline message or of the stored object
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

  /** The prefix of the digest in a version 1 CID of raw bytes with SHA-256. */
  private static final byte[] RAW_CID = {0x01, 0x55, 0x12, 0x20};

  private static final int DIGEST_BYTES = 32;

  /** Returns an address as a CID, the form that other implementations use. */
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
      throw new MalformedException("an address of " + cid.length + " bytes is not a raw CID");
    }
    ByteBuffer.wrap(cid, RAW_CID.length, DIGEST_BYTES).get(digest);
    return Digest.of(digest);
  }

  /** Returns true if the message is inline, or the storage has an object of the right length. */
  boolean existsIn(ContentStore contents) {
    return address.isEmpty() || contents.has(address.get(), (int) length);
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
      throw new MalformedException("an entry must either contain a message or reference one");
    }
    return new LogEntry(
        address,
        id.get(),
        data,
        end.orElse(id.get()),
        seconds,
        data.map(inline -> (long) inline.length).orElse(length));
  }

  static Digest digest(byte[] value) {
    if (value.length != DIGEST_BYTES) {
      throw new MalformedException("an id of " + value.length + " bytes");
    }
    return Digest.of(value);
  }
}
