package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.member.InviteSecret;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes and decodes the two kinds of metadata blocks in an archive: the manifest, which is the
 * root, and the list that precedes each run of document blocks. Both are canonical DAG-CBOR maps.
 *
 * <p>The manifest has the keys {@code kind} ("pleach"), {@code last} (a link to the last list, or
 * null), {@code blocks}, {@code chunks} (the number of lists), {@code version} (see {@link
 * ArchiveVersion}), {@code databases} and {@code documents}. {@code databases} is a list of ids of
 * 32 bytes. A private database is written as the byte 02, its id, and the secret of an invite if
 * there is one.
 *
 * <p>A list has the keys {@code items} ({@code parts} before version 3), a list of [scope id, root
 * type, idHash, links of blocks, list of [position in links, signature]], and {@code previous}, a
 * link to the previous list or null. Archives of earlier releases have the key {@code proofs}
 * between these two. Its value contains lists of [links, signature, links, signature], whose blocks
 * precede the blocks of the parts. The reader skips those blocks.
 */
public final class ArchiveFormat {
  /** The maximum number of document blocks that one list references. */
  public static final int BLOCKS_MAX = 1_024;

  /** A list ends once its blocks have this many bytes. */
  public static final int LIST_BYTES_THRESHOLD = 4 << 20;

  private static final int PROOF_BLOCKS_MAX = 4_096;

  private static final String KIND = "pleach";

  private static final int BYTES_MAX = 1 << 20;
  private static final int NESTING_MAX = 6;
  private static final int DATABASES_MAX = 16_384;
  private static final int ID_BYTES = 32;
  private static final String NAMES = "databaseNames";
  private static final String INCOMPLETE = "incompleteScopes";
  private static final int NAME_BYTES_MAX = 1_024;
  private static final byte PRIVATE_DATABASE = 2;

  private ArchiveFormat() {}

  /** Returns true if the manifest of one archive has room for the databases and their invites. */
  public static boolean fits(List<DatabaseId> databases, Map<DatabaseId, InviteSecret> invites) {
    long most = Long.MAX_VALUE;
    Optional<Cid> last = Optional.of(Cid.ofDagCbor(new byte[0]));
    Manifest longest =
        new Manifest(
            last, most, most, databases, most, invites, ArchiveVersion.CURRENT, Map.of(), Set.of());
    return databases.size() <= DATABASES_MAX && longest.encode().length <= BYTES_MAX;
  }

  /** Returns the first 8 bytes of a scope id, which identify the scope in a manifest. */
  public static long scopePrefix(ScopeId scope) {
    return ByteBuffer.wrap(scope.bytes()).getLong();
  }

  /**
   * Returns the CID of a block's section, which is the hash of the section's bytes. Only for a stub
   * does the result differ from the CID of the block.
   */
  static Cid sectionCid(Block block) {
    return block.isStub() ? Cid.ofDagCbor(block.bytes()) : block.cid();
  }

  /**
   * The summary of an archive's contents, stored in its first block.
   *
   * @param version the {@linkplain ArchiveVersion version} of the archive
   * @param names the local names of databases
   * @param incompleteScopes the {@linkplain #scopePrefix prefixes} of the scopes that the archive
   *     may lack documents of
   */
  public record Manifest(
      Optional<Cid> last,
      long blocks,
      long lists,
      List<DatabaseId> databases,
      long documents,
      Map<DatabaseId, InviteSecret> invites,
      int version,
      Map<DatabaseId, String> names,
      Set<Long> incompleteScopes) {
    public Manifest {
      incompleteScopes = Set.copyOf(incompleteScopes);
      databases = List.copyOf(databases);
      invites = Map.copyOf(invites);
      names = Map.copyOf(names);
    }

    /** Returns a copy with names and incomplete scopes, unless they make the manifest too long. */
    Manifest withNotes(Map<DatabaseId, String> newNames, Set<Long> incomplete) {
      Manifest named =
          new Manifest(
              last, blocks, lists, databases, documents, invites, version, newNames, incomplete);
      return named.encode().length <= BYTES_MAX ? named : this;
    }

    public byte[] encode() {
      return CborWriter.write(
          256,
          writer -> {
            int notes = (names.isEmpty() ? 0 : 1) + (incompleteScopes.isEmpty() ? 0 : 1);
            writer.startMap(7 + notes).key("kind").text(KIND).key("last");
            last.ifPresentOrElse(writer::link, writer::nil);
            writer.key("blocks").int64(blocks).key("chunks").int64(lists);
            writer.key("version").int64(version);
            writer.key("databases").startList(databases.size());
            databases.forEach(id -> writer.bytes(encodeDatabase(id)));
            writer.endList().key("documents").int64(documents);
            if (!names.isEmpty()) {
              writer.key(NAMES).startList(databases.size());
              databases.forEach(id -> writer.text(names.getOrDefault(id, "")));
              writer.endList();
            }
            if (!incompleteScopes.isEmpty()) {
              ByteBuffer prefixes = ByteBuffer.allocate(Long.BYTES * incompleteScopes.size());
              incompleteScopes.stream().sorted(Long::compareUnsigned).forEach(prefixes::putLong);
              writer.key(INCOMPLETE).bytes(prefixes.array());
            }
            writer.endMap();
          });
    }

    private byte[] encodeDatabase(DatabaseId id) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      if (id.isPrivate()) {
        out.write(PRIVATE_DATABASE);
      }
      Backports.writeBytes(out, id.bytes());
      Optional.ofNullable(invites.get(id))
          .ifPresent(secret -> Backports.writeBytes(out, secret.bytes()));
      return out.toByteArray();
    }

    private static void read(
        byte[] encoded, List<DatabaseId> databases, Map<DatabaseId, InviteSecret> invites) {
      if (encoded.length == ID_BYTES) {
        databases.add(DatabaseId.of(encoded));
        return;
      }
      boolean isKnown = encoded.length == 1 + ID_BYTES || encoded.length == 1 + 2 * ID_BYTES;
      if (!isKnown || encoded[0] != PRIVATE_DATABASE) {
        throw new MalformedException("a database has an unknown kind");
      }
      DatabaseId id = DatabaseId.closed(Arrays.copyOfRange(encoded, 1, 1 + ID_BYTES));
      databases.add(id);
      if (encoded.length > 1 + ID_BYTES) {
        byte[] secret = Arrays.copyOfRange(encoded, 1 + ID_BYTES, encoded.length);
        invites.put(id, InviteSecret.of(secret));
      }
    }

    public static Decoded<Manifest> decode(byte[] bytes) {
      return DagCbor.decodeOpen(bytes, BYTES_MAX, NESTING_MAX, Manifest::read);
    }

    private static Manifest read(CborReader reader) {
      reader.startMap();
      reader.key("kind");
      if (!reader.text("kind", KIND.length()).equals(KIND)) {
        throw new MalformedException("kind is not '" + KIND + "'");
      }
      reader.key("last");
      final Optional<Cid> last = reader.linkOrNull();
      reader.key("blocks");
      final long blocks = reader.int64("blocks", 0, Long.MAX_VALUE);
      reader.key("chunks");
      final long lists = reader.int64("chunks", 0, Long.MAX_VALUE);
      reader.key("version");
      final int version = (int) reader.int64("version", 1, ArchiveVersion.CURRENT);
      reader.key("databases");
      List<DatabaseId> databases = new ArrayList<>();
      Map<DatabaseId, InviteSecret> invites = new HashMap<>();
      reader.startList();
      while (!reader.atEnd()) {
        if (databases.size() == DATABASES_MAX) {
          throw new MalformedException("more than " + DATABASES_MAX + " databases");
        }
        read(reader.bytes("database id", 1 + 2 * ID_BYTES), databases, invites);
      }
      reader.endList();
      reader.key("documents");
      long documents = reader.int64("documents", 0, Long.MAX_VALUE);
      Map<DatabaseId, String> names = reader.atKey(NAMES) ? readNames(reader, databases) : Map.of();
      Set<Long> incomplete = reader.atKey(INCOMPLETE) ? readPrefixes(reader) : Set.of();
      reader.endMap();
      return new Manifest(
          last, blocks, lists, databases, documents, invites, version, names, incomplete);
    }

    private static Set<Long> readPrefixes(CborReader reader) {
      reader.key(INCOMPLETE);
      ByteBuffer bytes = ByteBuffer.wrap(reader.bytes(INCOMPLETE, BYTES_MAX));
      if (bytes.remaining() % Long.BYTES != 0) {
        throw new MalformedException(INCOMPLETE + " must have a multiple of 8 bytes");
      }
      Set<Long> prefixes = new HashSet<>();
      while (bytes.hasRemaining()) {
        prefixes.add(bytes.getLong());
      }
      return prefixes;
    }

    private static Map<DatabaseId, String> readNames(
        CborReader reader, List<DatabaseId> databases) {
      Map<DatabaseId, String> names = new HashMap<>();
      reader.key(NAMES);
      reader.startList();
      databases.forEach(id -> names.put(id, reader.text("database name", NAME_BYTES_MAX)));
      reader.endList();
      names.values().removeIf(String::isEmpty);
      return names;
    }
  }

  /** The section CIDs and signatures of consecutive blocks of one document in a list. */
  public record Part(DocumentName name, List<Cid> links, List<PositionedSignature> signatures) {
    public Part {
      links = List.copyOf(links);
      signatures = List.copyOf(signatures);
    }

    public static Part of(DocumentName name, List<SignedBlock> blocks) {
      List<PositionedSignature> signatures = new ArrayList<>();
      for (int i = 0; i < blocks.size(); i++) {
        int position = i;
        blocks
            .get(i)
            .signature()
            .ifPresent(s -> signatures.add(new PositionedSignature(position, s)));
      }
      return new Part(name, blocks.stream().map(b -> sectionCid(b.block())).toList(), signatures);
    }
  }

  /** The signature of the block at a position in a part. */
  public record PositionedSignature(int position, Signature signature) {}

  /**
   * A list of the CIDs and signatures of the blocks that follow it in the archive.
   *
   * @param skipped obsolete blocks that precede the blocks of the parts and are skipped
   */
  public record BlockList(List<Cid> skipped, List<Part> parts, Optional<Cid> previous) {
    public BlockList(List<Part> parts, Optional<Cid> previous) {
      this(List.of(), parts, previous);
    }

    public BlockList {
      skipped = List.copyOf(skipped);
      parts = List.copyOf(parts);
    }

    int blocks() {
      return parts.stream().mapToInt(part -> part.links().size()).sum();
    }

    public byte[] encode() {
      return CborWriter.write(
          65_536,
          writer -> {
            writer
                .startMap(2)
                .key(ArchiveVersion.partsKey(ArchiveVersion.CURRENT))
                .startList(parts.size());
            parts.forEach(part -> write(writer, part));
            writer.endList().key("previous");
            previous.ifPresentOrElse(writer::link, writer::nil);
            writer.endMap();
          });
    }

    private static void write(CborWriter writer, Part part) {
      DocumentName name = part.name();
      writer.startList(5).bytes(name.scope().bytes()).int64(name.rootType());
      writer.bytes(name.idHash().bytes()).startList(part.links().size());
      part.links().forEach(writer::link);
      writer.endList().startList(part.signatures().size());
      for (PositionedSignature signed : part.signatures()) {
        writer.startList(2).int64(signed.position()).bytes(signed.signature().bytes()).endList();
      }
      writer.endList().endList();
    }

    /** Decodes a list of an archive with the given version. */
    public static Decoded<BlockList> decode(byte[] bytes, int version) {
      return DagCbor.decodeOpen(bytes, BYTES_MAX, NESTING_MAX, reader -> read(reader, version));
    }

    private static BlockList read(CborReader reader, int version) {
      reader.startMap();
      reader.key(ArchiveVersion.partsKey(version));
      List<Part> parts = new ArrayList<>();
      int blocks = 0;
      reader.startList();
      while (!reader.atEnd()) {
        Part part = readPart(reader);
        blocks += part.links().size();
        if (blocks > BLOCKS_MAX || part.links().isEmpty()) {
          throw new MalformedException(
              "a list must reference 1 to " + BLOCKS_MAX + " blocks per part");
        }
        parts.add(part);
      }
      reader.endList();
      List<Cid> skipped = reader.atKey("proofs") ? readProofs(reader) : List.of();
      reader.key("previous");
      Optional<Cid> previous = reader.linkOrNull();
      reader.endMap();
      return new BlockList(skipped, parts, previous);
    }

    private static List<Cid> readProofs(CborReader reader) {
      List<Cid> links = new ArrayList<>();
      reader.key("proofs");
      reader.startList();
      while (!reader.atEnd()) {
        reader.startList();
        readSide(reader, links);
        readSide(reader, links);
        reader.endList();
      }
      reader.endList();
      return links;
    }

    private static void readSide(CborReader reader, List<Cid> links) {
      reader.startList();
      while (!reader.atEnd()) {
        links.add(reader.link());
        if (links.size() > PROOF_BLOCKS_MAX) {
          throw new MalformedException("more than " + PROOF_BLOCKS_MAX + " blocks of proofs");
        }
      }
      reader.endList();
      reader.bytesOf("signature", Signature.BYTES);
    }

    private static Part readPart(CborReader reader) {
      reader.startList();
      ScopeId scope = ScopeId.of(reader.bytesOf("scope", 32));
      int rootType = (int) reader.int64("root type", 0, 255);
      Digest idHash = Digest.of(reader.bytesOf("idHash", 32));
      List<Cid> links = new ArrayList<>();
      reader.startList();
      while (!reader.atEnd() && links.size() <= BLOCKS_MAX) {
        links.add(reader.link());
      }
      reader.endList();
      List<PositionedSignature> signatures = new ArrayList<>();
      reader.startList();
      int next = 0;
      while (!reader.atEnd()) {
        reader.startList();
        int position = (int) reader.int64("position", next, links.size() - 1L);
        byte[] signature = reader.bytesOf("signature", Signature.BYTES);
        signatures.add(new PositionedSignature(position, Signature.of(signature)));
        reader.endList();
        next = position + 1;
      }
      reader.endList();
      reader.endList();
      return new Part(new DocumentName(scope, rootType, idHash), links, signatures);
    }
  }
}
