package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.sync.internal.DocumentPacks;
import dev.pleach.dag.sync.internal.PackRecord;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One message of a log, in the message layout of MVDS. The group is the scope. The body is {@code
 * (length (4, big-endian), pack)*}, with packs in the format of {@link DocumentPacks}.
 */
@SuppressWarnings("ArrayRecordComponent") // compared by id
record LogMessage(ScopeId scope, byte[] body) {
  private static final int GROUP = ProtoWriter.bytesTag(6001);
  private static final int BODY = ProtoWriter.bytesTag(6003);

  /** The encoding overhead in addition to the body, in bytes. */
  static final int OVERHEAD_BYTES = 48;

  static LogMessage of(ScopeId scope, Collection<byte[]> packs) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] pack : packs) {
      Backports.writeBytes(body, ByteBuffer.allocate(Integer.BYTES).putInt(pack.length).array());
      Backports.writeBytes(body, pack);
    }
    return new LogMessage(scope, body.toByteArray());
  }

  /** Encodes the message. The timestamp is zero and is therefore omitted. */
  byte[] toBytes() {
    return new ProtoWriter().bytes(GROUP, scope.bytes()).bytes(BODY, body).toBytes();
  }

  /** Returns the id of the message as defined by MVDS. */
  Digest id() {
    byte[] tag = "MESSAGE_ID".getBytes(StandardCharsets.US_ASCII);
    ByteBuffer hashed =
        ByteBuffer.allocate(tag.length + scope.bytes().length + Long.BYTES + body.length)
            .order(ByteOrder.LITTLE_ENDIAN);
    return Digest.sha256(hashed.put(tag).put(scope.bytes()).putLong(0).put(body).array());
  }

  /**
   * Decodes a message from untrusted bytes.
   *
   * @throws MalformedException if the bytes are not a message of this scope
   */
  static LogMessage read(ScopeId scope, byte[] bytes) {
    byte[] group = {};
    byte[] body = {};
    ProtoReader in = new ProtoReader(bytes);
    while (in.next()) {
      if (in.tag() == GROUP) {
        group = in.bytes();
      } else if (in.tag() == BODY) {
        body = in.bytes();
      }
    }
    if (!ByteBuffer.wrap(group).equals(ByteBuffer.wrap(scope.bytes()))) {
      throw new MalformedException("a message of another scope");
    }
    return new LogMessage(scope, body);
  }

  /** Decodes the document packs of the message, in their order. */
  List<DocumentPacks.Part> parts() {
    List<DocumentPacks.Part> parts = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(body);
    while (in.hasRemaining()) {
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new MalformedException("a message with truncated packs");
      }
      byte[] pack = new byte[length];
      in.get(pack);
      Decoded<DocumentPacks.Part> part = DocumentPacks.read(scope, pack);
      part.refusal()
          .ifPresent(
              reason -> {
                throw new MalformedException(reason);
              });
      parts.add(part.orThrow());
    }
    return parts;
  }

  /** Merges messages into one shorter message with the same blocks. */
  static LogMessage merged(ScopeId scope, List<LogMessage> oldestFirst) {
    Map<DocumentName, List<SignedBlock>> blocks = new LinkedHashMap<>();
    for (LogMessage message : oldestFirst) {
      for (DocumentPacks.Part part : message.parts()) {
        List<SignedBlock> ofDocument = blocks.computeIfAbsent(part.name(), _ -> new ArrayList<>());
        for (PackRecord record : part.records()) {
          ofDocument.add(new SignedBlock(record.block().orThrow(), record.signature()));
        }
      }
    }
    List<byte[]> packs = new ArrayList<>();
    blocks.forEach((name, ofDocument) -> packs.addAll(DocumentPacks.write(name, ofDocument)));
    return of(scope, packs);
  }
}
