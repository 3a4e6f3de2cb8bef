package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.RuleCipher;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.internal.RulesHandle;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The stored rules of one scope (docs/spec/rules.md). Must be used only on the engine thread. */
public final class RuleRow {
  public static final String UNREADABLE =
      "this device cannot read the rules of this collection; sync, or upgrade Pleach";

  private static final int ID_BYTES = 32;
  private static final int HEADER_BYTES = 3 * ID_BYTES + Integer.BYTES;

  final ScopeId scope;
  final ScopeId catalogue;

  /** The document that lists the collection in the catalogue. */
  final DocumentId entry;

  private final byte[] encrypted;
  private Optional<Content> content = Optional.empty();

  /** The decrypted part of a row. */
  record Content(ScopeSecret idSecret, CollectionRules rules) {
    boolean needsCreator() {
      return rules.isCreatorOnly() || rules.isInsertOnly();
    }
  }

  private RuleRow(ByteBuffer in) {
    scope = ScopeId.of(take(in, ID_BYTES));
    catalogue = ScopeId.of(take(in, ID_BYTES));
    entry = DocumentId.of(take(in, ID_BYTES));
    encrypted = take(in, in.getInt());
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Reads rows up to the first incomplete row. */
  static List<RuleRow> decodeAll(ByteBuffer in) {
    List<RuleRow> rows = new ArrayList<>();
    while (in.remaining() >= HEADER_BYTES) {
      int length = in.getInt(in.position() + 3 * ID_BYTES);
      if (length < 0 || length > in.remaining() - HEADER_BYTES) {
        break;
      }
      rows.add(new RuleRow(in));
    }
    return rows;
  }

  static byte[] encode(LocalMemberLog log, RulesHandle.Target target, CollectionRules rules) {
    byte[] cbor = DagCbor.encode(rules.toValue());
    byte[] plaintext =
        ByteBuffer.allocate(ID_BYTES + cbor.length)
            .put(target.idSecret().bytes())
            .put(cbor)
            .array();
    byte[] encrypted =
        rules.equals(CollectionRules.NONE)
            ? new byte[0]
            : RuleCipher.encrypt(log.currentKey(target.scope()), target.scope(), plaintext);
    DocumentName entry = target.entry();
    for (int i = 0; i < target.erasures(); i++) {
      entry = Tombstones.nextIncarnation(entry);
    }
    return ByteBuffer.allocate(HEADER_BYTES + encrypted.length)
        .put(target.scope().bytes())
        .put(entry.scope().bytes())
        .put(entry.documentId().bytes())
        .putInt(encrypted.length)
        .put(encrypted)
        .array();
  }

  /** Returns false for a row that removes the rules. */
  boolean hasRules() {
    return encrypted.length > 0;
  }

  /** Returns the content, or empty if this device lacks the key or does not know the format. */
  Optional<Content> decrypt(LocalMemberLog log) {
    if (content.isEmpty()) {
      content =
          RuleCipher.decrypt(log.keys(), scope, encrypted)
              .filter(bytes -> bytes.length > ID_BYTES)
              .flatMap(RuleRow::parse);
    }
    return content;
  }

  private static Optional<Content> parse(byte[] bytes) {
    try {
      return DagCbor.decode(Arrays.copyOfRange(bytes, ID_BYTES, bytes.length), Extension.BYTES_MAX)
              instanceof Decoded.Ok<Value> decoded
          ? Optional.of(
              new Content(
                  ScopeSecret.of(Arrays.copyOf(bytes, ID_BYTES)),
                  CollectionRules.fromValue(decoded.get())))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
