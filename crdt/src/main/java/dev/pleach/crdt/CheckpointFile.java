package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.dag.history.internal.DocumentUpdates;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.internal.NewerVersionException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The content of {@link LocalDocument#saveCheckpoint}, whose layout docs/spec/data.md specifies.
 *
 * @param statePages the pages of the merged state, with the root last; empty if an earlier release
 *     has written a state that this release cannot use
 */
record CheckpointFile(
    DocumentName name,
    List<HistorySegment> segments,
    Map<Integer, Signature> signatures,
    List<SignedBlock> proofs,
    List<byte[]> statePages) {
  private static final String MAGIC = "plc";

  /** The version of the file. Version 1 has the same parts. */
  private static final int VERSION = 2;

  private static final byte[] FORMAT = (MAGIC + VERSION).getBytes(StandardCharsets.US_ASCII);
  private static final int DIGEST_BYTES = 32;

  /** Returns true if bytes begin like a checkpoint of any version. */
  static boolean isEncoded(byte[] bytes) {
    return versionOf(bytes) > 0;
  }

  /** Returns the digit of the version, or a number below 1 for bytes of another format. */
  private static int versionOf(byte[] bytes) {
    return bytes.length >= FORMAT.length
            && new String(bytes, 0, MAGIC.length(), StandardCharsets.US_ASCII).equals(MAGIC)
        ? Character.digit(bytes[MAGIC.length()], 10)
        : 0;
  }

  byte[] encode() {
    Column out = new Column();
    out.put(FORMAT);
    out.putNumber(Checkpoint.VERSION);
    out.put(name.scope().bytes());
    out.put(name.idHash().bytes());
    out.putNumber(segments.size());
    for (HistorySegment segment : segments) {
      out.putNumber(segment.count);
      putSized(out, segment.pack());
    }
    out.putNumber(signatures.size());
    new TreeMap<>(signatures)
        .forEach(
            (event, signature) -> {
              out.putNumber(event);
              out.put(signature.bytes());
            });
    putSized(out, proofs.isEmpty() ? new byte[0] : BlockColumns.writeQuickly(proofs));
    statePages.forEach(page -> putSized(out, page));
    out.put(Digest.sha256(out.toBytes()).bytes());
    return out.toBytes();
  }

  private static void putSized(Column out, byte[] bytes) {
    out.putNumber(bytes.length);
    out.put(bytes);
  }

  /**
   * Decodes the layout, but no segment or page. Throws a {@link MalformedException} for damaged
   * bytes, and a {@link NewerVersionException} for the file or the state of a later release.
   */
  static CheckpointFile decode(byte[] bytes) {
    NewerVersionException.check("the saved checkpoint", versionOf(bytes), VERSION);
    int end = bytes.length - DIGEST_BYTES;
    if (end < FORMAT.length
        || !Arrays.equals(
            Digest.sha256(Arrays.copyOf(bytes, end)).bytes(),
            Arrays.copyOfRange(bytes, end, bytes.length))) {
      throw new MalformedException("the checksum of the checkpoint is wrong");
    }
    Column in = new Column(bytes, FORMAT.length, end);
    long layout = in.number(Long.MAX_VALUE);
    NewerVersionException.check("the saved state", layout, Checkpoint.VERSION);
    boolean hasUsableState = layout == Checkpoint.VERSION;
    DocumentName name =
        new DocumentName(
            ScopeId.of(in.take(DIGEST_BYTES)),
            ContainerType.MAP.number(),
            Digest.of(in.take(DIGEST_BYTES)));
    DocumentId document = name.documentId();
    List<HistorySegment> segments = new ArrayList<>();
    int events = 0;
    for (int left = in.count(in.remaining()); left > 0; left--) {
      int count = in.count(Integer.MAX_VALUE - events);
      segments.add(new HistorySegment(document, events, count, takeSized(in)));
      events += count;
    }
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int left = in.count(in.remaining()); left > 0; left--) {
      signatures.put(in.count(events), Signature.of(in.take(Signature.BYTES)));
    }
    byte[] proofs = takeSized(in);
    List<byte[]> pages = new ArrayList<>();
    while (hasUsableState && !in.isFullyRead()) {
      pages.add(takeSized(in));
    }
    return new CheckpointFile(
        name,
        segments,
        signatures,
        proofs.length == 0 ? List.of() : BlockColumns.read(document, proofs),
        pages);
  }

  private static byte[] takeSized(Column in) {
    return in.take(in.count(in.remaining()));
  }

  /** Passes the blocks and proofs to a receiver, like {@link DocumentUpdates#read}. */
  DocumentUpdates.Header readHistory(
      Function<DocumentUpdates.Header, BlockColumns.Receiver> target) {
    DocumentUpdates.Header header =
        new DocumentUpdates.Header(
            name, segments.stream().mapToInt(segment -> segment.count).sum());
    BlockColumns.Receiver receiver = target.apply(header);
    for (HistorySegment segment : segments) {
      List<Block> blocks = segment.blocks();
      if (blocks.size() != segment.count) {
        throw new MalformedException(
            "a segment has " + blocks.size() + " blocks instead of " + segment.count);
      }
      for (int i = 0; i < blocks.size(); i++) {
        receiver.add(
            new SignedBlock(
                blocks.get(i), Optional.ofNullable(signatures.get(segment.firstEvent + i))));
      }
    }
    proofs.forEach(receiver::add);
    return header;
  }
}
