package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.List;
import java.util.Optional;

/** Resolves the scope and document of the blocks that a peer sends, and decodes the blocks. */
final class PackResolver {
  private final SessionContext context;
  private final SharedScopes scopes;

  PackResolver(SessionContext context, SharedScopes scopes) {
    this.context = context;
    this.scopes = scopes;
  }

  /** The scope that blocks belong to, and the name of the document if it is unknown locally. */
  record Destination(SharedScope scope, Optional<DocumentName> name) {}

  /**
   * Returns the destination of the blocks. If there is none, notifies the peer and returns empty.
   */
  Optional<Destination> resolve(DocumentId document, Optional<Message.Intro> intro, long xid) {
    Optional<Destination> destination = find(document, intro, xid);
    if (destination.isEmpty() || destination.get().scope().receives()) {
      return destination;
    }
    if (xid != 0) {
      context.resetExchange(xid, ErrorCode.NO_DOC);
    }
    return Optional.empty();
  }

  private Optional<Destination> find(DocumentId document, Optional<Message.Intro> intro, long xid) {
    Optional<SharedScope> known = scopes.sharedScopeOf(document);
    if (known.isPresent()) {
      return known.map(scope -> new Destination(scope, Optional.empty()));
    }
    Optional<SharedScope> scope = intro.flatMap(given -> scopes.byTheirTag8(given.scopeTag8()));
    if (scope.isEmpty()) {
      context.sendError(ErrorCode.DENIED, xid, "");
      return Optional.empty();
    }
    Message.Intro given = intro.orElseThrow();
    DocumentName name =
        new DocumentName(scope.get().id(), given.rootType(), given.idHash().digest(0));
    if (!name.documentId().equals(document)) {
      context.sendError(ErrorCode.GARBAGE, xid, "the intro is of another document");
      context.reportMalformed("an intro of another document");
      return Optional.empty();
    }
    return Optional.of(new Destination(scope.get(), Optional.of(name)));
  }

  /** Decodes the records. If they cannot be decoded, notifies the peer and returns empty. */
  Optional<List<PackRecord>> decodeRecords(PackBody content, DocumentId document, long xid) {
    if (!content.isSupported()) {
      context.sendError(ErrorCode.UNSUPPORTED, xid, "encoding " + content.enc());
      return Optional.empty();
    }
    Decoded<List<PackRecord>> records = content.read(document);
    if (records.refusal().isPresent()) {
      context.sendError(ErrorCode.GARBAGE, xid, "records");
      context.reportMalformed(records.refusal().get());
    }
    return records.value();
  }
}
