package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.ScopeItems;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.session.BulkSource;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.wire.GroupedItems;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Sends the document list of a scope to the peer in parts, and reads each part only when it can be
 * sent.
 */
final class ScopeListSender extends ScopeComparison implements BulkSource {
  /**
   * The maximum number of items in a part. The peer compares a part in one step, which delays its
   * other work.
   */
  private static final int ITEMS_MAX = 128;

  private final SharedScope scope;
  private final boolean isGrouped;
  private final int itemsPerPart;
  private long nextDoc8;
  private long part;
  private boolean isSent;

  ScopeListSender(SessionContext context, SharedScope scope, long documents) {
    super(context, context.newXid(), List.of(scope));
    this.scope = scope;
    this.isGrouped = documents >= ScopeItems.GROUPED_FROM;
    this.itemsPerPart =
        Math.min(ITEMS_MAX, (context.options().packBytesMax() - 256) / PackedItems.DOC_BYTES);
    extendDeadline();
  }

  @Override
  public boolean hasBulk() {
    return !isSent && credit().canSend();
  }

  @Override
  void restart() {
    nextDoc8 = 0;
    part = 0;
    isSent = false;
    extendDeadline();
  }

  @Override
  public Optional<Message> nextBulk(long now) {
    extendDeadline();
    Optional<ScopeView> view = scope.view();
    ByteBuffer items = ByteBuffer.allocate(itemsPerPart * PackedItems.DOC_BYTES);
    Iterator<DocumentState> documents =
        view.isPresent() ? view.get().documents(nextDoc8) : Collections.emptyIterator();
    Optional<DocumentState> firstOfNextPart = fill(items, documents);
    isSent = firstOfNextPart.isEmpty();
    firstOfNextPart.ifPresent(state -> nextDoc8 = state.doc8());
    byte[] bytes = new byte[items.position()];
    items.flip().get(bytes);
    PackedItems packed = PackedItems.own(PackedItems.DOC_BYTES, bytes);
    Optional<Integer> first =
        isGrouped && !packed.isEmpty()
            ? Optional.of(GroupedItems.groupOf(packed, 0))
            : Optional.empty();
    PackedItems tags = PackedItems.ofNames(List.of(scope.ownTag().high()));
    return Optional.of(
        new Message.ScopeList(xid(), tags, part++, isSent, new ScopeItems(first, packed)));
  }

  /**
   * Fills one part and returns the first document of the next part. Documents with the same doc8
   * stay in one part.
   */
  private static Optional<DocumentState> fill(ByteBuffer items, Iterator<DocumentState> documents) {
    while (documents.hasNext()) {
      DocumentState state = documents.next();
      if (!items.hasRemaining()) {
        int last = items.position() - PackedItems.DOC_BYTES;
        while (last > 0 && items.getLong(last) == state.doc8()) {
          items.position(last);
          last -= PackedItems.DOC_BYTES;
        }
        return Optional.of(state);
      }
      items.putLong(state.doc8()).putLong(state.state8());
    }
    return Optional.empty();
  }
}
