package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the archive that a public collection has exported for one document. The caller verifies the
 * blocks. A method throws {@link MalformedException} if the archive is corrupt.
 */
final class ExportReader {
  /** The items of a part in a list of the archive. */
  private static final int SCOPE = 0;

  private static final int ROOT_TYPE = 1;
  private static final int ID_HASH = 2;
  private static final int LINKS = 3;
  private static final int SIGNATURES = 4;

  private final CarReader car;
  private final Function<DocumentUpdates.Header, BlockColumns.Receiver> target;
  private @Nullable DocumentName name;
  private BlockColumns.@Nullable Receiver receiver;

  private ExportReader(
      CarReader car, Function<DocumentUpdates.Header, BlockColumns.Receiver> target) {
    this.car = car;
    this.target = target;
  }

  /**
   * Passes the blocks to a receiver, like {@link DocumentUpdates#read}. An archive has no proofs.
   */
  static DocumentUpdates.Header read(
      byte[] archive, Function<DocumentUpdates.Header, BlockColumns.Receiver> target) {
    try {
      return new ExportReader(
              CarReader.open(new ByteArrayInputStream(archive))
                  .value()
                  .orElseThrow(() -> new MalformedException("the bytes have another format")),
              target)
          .readLists();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DocumentUpdates.Header readLists() throws IOException {
    byte[] manifest = nextSection();
    String partsKey = ArchiveVersion.partsKey(ArchiveVersion.of(manifest));
    for (int lists = integer(field(manifest, "chunks")); lists > 0; lists--) {
      for (Value part : items(field(nextSection(), partsKey), 0)) {
        readPart(items(part, SIGNATURES + 1));
      }
    }
    if (name == null) {
      throw new MalformedException("the archive has no document");
    }
    return new DocumentUpdates.Header(name, Integer.MAX_VALUE);
  }

  private void readPart(List<Value> part) throws IOException {
    DocumentName partName =
        new DocumentName(
            ScopeId.of(bytes(part.get(SCOPE))),
            integer(part.get(ROOT_TYPE)),
            Digest.of(bytes(part.get(ID_HASH))));
    DocumentId document = partName.documentId();
    Map<Integer, Signature> signatures = new HashMap<>();
    for (Value entry : items(part.get(SIGNATURES), 0)) {
      List<Value> pair = items(entry, 2);
      signatures.put(integer(pair.get(0)), Signature.of(bytes(pair.get(1))));
    }
    for (int i = 0; i < items(part.get(LINKS), 0).size(); i++) {
      Block block = valueOf(Block.decode(nextSection()));
      requireReadable(block);
      if (!block.document().equals(document)) {
        throw new MalformedException("block " + block.cid() + " belongs to another document");
      }
      // The archive also has the erasure list if the document's id was erased and used again.
      if (partName.rootType() == ContainerType.MAP.number()) {
        receiverFor(partName).add(new SignedBlock(block, Optional.ofNullable(signatures.get(i))));
      }
    }
  }

  private static void requireReadable(Block block) {
    boolean isPrivate =
        block.payloadType() == Block.TYPE_SEALED || block.payloadType() == Block.TYPE_MEMBERS;
    if (isPrivate || block.payloadType() == Block.TYPE_STUB) {
      throw new IllegalArgumentException(
          "a LocalDocument cannot read "
              + (isPrivate ? "the export of a private database" : "a purged history")
              + ": copy the value of the document into a new LocalDocument");
    }
  }

  private BlockColumns.Receiver receiverFor(DocumentName partName) {
    if (receiver == null) {
      name = partName;
      receiver = target.apply(new DocumentUpdates.Header(partName, Integer.MAX_VALUE));
    }
    if (!partName.equals(name)) {
      throw new IllegalArgumentException(
          "the archive has several documents: pass the result of Collection.exportDocument");
    }
    return receiver;
  }

  private static Value field(byte[] section, String key) {
    return cast(valueOf(DagCbor.decode(section, section.length)), Value.MapValue.class)
        .entries()
        .getOrDefault(key, Value.NULL);
  }

  private byte[] nextSection() throws IOException {
    return valueOf(car.next())
        .orElseThrow(() -> new MalformedException("the archive ends early"))
        .bytes();
  }

  private static <T> T valueOf(Decoded<T> decoded) {
    return decoded
        .value()
        .orElseThrow(() -> new MalformedException(decoded.refusal().orElseThrow()));
  }

  private static List<Value> items(Value list, int countMin) {
    List<Value> items = cast(list, Value.ListValue.class).values();
    if (items.size() < countMin) {
      throw new MalformedException("a list of the archive is too short");
    }
    return items;
  }

  private static int integer(Value value) {
    return cast(value, Value.Int.class).big().intValue();
  }

  private static byte[] bytes(Value value) {
    return cast(value, Value.ByteString.class).bytes();
  }

  private static <T> T cast(Value value, Class<T> type) {
    if (!type.isInstance(value)) {
      throw new MalformedException("the archive has an unexpected " + value.kind());
    }
    return type.cast(value);
  }
}
