package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.List;
import java.util.Optional;

/** Resolves the scope and document of the blocks that a peer sends, and decodes the blocks. */
final class PackResolver {
  private final SessionContext context;
  private final SharedScopes scopes;
  private long nextPushErrorNanos = Long.MIN_VALUE;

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
      sendDenied(xid);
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

  /**
   * Reports at most one denied push per second. A peer pushes every write to a document, also
   * before the document has arrived here. An error for each push would take so much of the peer's
   * time that the peer would delay sending the document.
   */
  private void sendDenied(long xid) {
    if (xid == 0) {
      if (context.now() < nextPushErrorNanos) {
        return;
      }
      nextPushErrorNanos = context.now() + ExchangeTimers.SECOND;
    }
    context.sendError(ErrorCode.DENIED, xid, "");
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
