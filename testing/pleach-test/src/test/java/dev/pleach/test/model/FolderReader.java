package dev.pleach.test.model;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SealingKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.dag.sync.internal.DocumentPacks;
import dev.pleach.replica.ScopeMembership;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Decodes all blocks in a sync folder, including those in objects that no log refers to. */
public final class FolderReader {
  private static final int PAIR = ProtoWriter.bytesTag(1);
  private static final int DATA = ProtoWriter.bytesTag(3);
  private static final int BODY = ProtoWriter.bytesTag(6003);

  private FolderReader() {}

  /** Returns the blocks of one scope, with any duplicates. */
  public static List<Block> blocksOf(List<byte[]> files, ScopeMembership scope) {
    SealingKey key = SealingKey.of(scope.secret().storageKey());
    int nonceEnd = 1 + SealingKey.NONCE_BYTES;
    List<Block> blocks = new ArrayList<>();
    for (byte[] stored : files) {
      // A record has the byte 01 before the format of a content object.
      byte[] file =
          stored.length > 0 && stored[0] == 1
              ? Arrays.copyOfRange(stored, 1, stored.length)
              : stored;
      if (file.length < nonceEnd) {
        continue; // The file marks an incomplete log.
      }
      byte[] nonce = Arrays.copyOfRange(file, 1, nonceEnd);
      key.open(nonce, Arrays.copyOfRange(file, nonceEnd, file.length)).stream()
          .flatMap(FolderReader::messagesIn)
          .flatMap(message -> fields(message, BODY))
          .forEach(body -> addBlocks(scope.scopeId(), ByteBuffer.wrap(body), blocks));
    }
    return blocks;
  }

  /** A file is a message, or a record or page with messages in its entries. */
  private static Stream<byte[]> messagesIn(byte[] file) {
    return Stream.concat(Stream.of(file), fields(file, PAIR).flatMap(pair -> fields(pair, DATA)));
  }

  private static Stream<byte[]> fields(byte[] message, int tag) {
    List<byte[]> found = new ArrayList<>();
    for (ProtoReader in = new ProtoReader(message); in.next(); ) {
      if (in.tag() == tag) {
        found.add(in.bytes());
      }
    }
    return found.stream();
  }

  private static void addBlocks(ScopeId scope, ByteBuffer body, List<Block> blocks) {
    while (body.hasRemaining()) {
      byte[] pack = new byte[body.getInt()];
      body.get(pack);
      DocumentPacks.read(scope, pack)
          .orThrow()
          .records()
          .forEach(record -> blocks.add(record.block().orThrow()));
    }
  }
}
