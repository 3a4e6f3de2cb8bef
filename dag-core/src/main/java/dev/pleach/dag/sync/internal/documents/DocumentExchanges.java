package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.BlockHeader;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.StateKey;
import dev.pleach.dag.sync.UnreadableDocumentException;
import dev.pleach.dag.sync.internal.exchange.AnnouncedHeads;
import dev.pleach.dag.sync.internal.exchange.DocumentExchange;
import dev.pleach.dag.sync.internal.exchange.ExchangeEffect;
import dev.pleach.dag.sync.internal.exchange.ExchangeSetup;
import dev.pleach.dag.sync.internal.exchange.LocalDocument;
import dev.pleach.dag.sync.internal.exchange.TipCollection;
import dev.pleach.dag.sync.internal.exchange.TipSketchMemory;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.Charge;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Coordinates all document exchanges and pushes of one session. */
public final class DocumentExchanges {
  /** The maximum number of open exchanges with one peer, regardless of the initiator. */
  public static final int OPEN_MAX = 256;

  /** The maximum number of exchanges that this side may open. The rest is reserved for the peer. */
  private static final int OWN_OPEN_MAX = 128;

  private static final long COALESCE_MIN = 50_000_000L;
  private static final long COALESCE_SPAN = 150_000_000L;

  private final SessionContext context;
  private final SharedScopes scopes;
  private final Deliveries deliveries;
  private final Places places;
  private final Openings openings = new Openings();
  private final LivePushes pushes;
  private final NewDocuments newDocuments;
  private final WishList wishes = new WishList();
  private final TipCollection.Room tipRoom = new TipCollection.Room();
  private final TipSketchMemory sketches = new TipSketchMemory();
  private final Backoffs backoffs = new Backoffs();
  private final Questions questions = new Questions();

  /** The open exchanges, indexed by document and by their recent ids. */
  private final Map<DocumentId, OpenExchange> byDocument = new HashMap<>();

  private final Map<Long, OpenExchange> byXid = new HashMap<>();

  private final EndedExchanges ended = new EndedExchanges();

  public DocumentExchanges(SessionContext context, SharedScopes scopes) {
    this.context = context;
    this.scopes = scopes;
    this.deliveries = new Deliveries(context);
    this.pushes = new LivePushes(context);
    this.places = new Places(context, scopes);
    this.newDocuments =
        new NewDocuments(
            context,
            pushes,
            () -> mayOpen() && wishes.size() < OWN_OPEN_MAX,
            this::pushInExchange,
            this::wishNow);
    context.outbox().addSource(newDocuments);
  }

  public int openCount() {
    return byDocument.size();
  }

  /** Returns the number of documents that are open or queued, counting each occurrence. */
  public int unsettledCount() {
    return byDocument.size() + wishes.size() + newDocuments.size();
  }

  public boolean isIdle() {
    return unsettledCount() == 0 && deliveries.isEmpty();
  }

  /** Schedules an exchange of the document after a short delay that coalesces further requests. */
  public void wish(DocumentId document) {
    long spread = Long.remainderUnsigned(context.random().getAsLong(), COALESCE_SPAN);
    wish(document, COALESCE_MIN + spread);
  }

  /** Schedules an exchange of the document as soon as the limits allow it. */
  public void wishNow(DocumentId document) {
    wish(document, 0);
  }

  private void wish(DocumentId document, long delay) {
    if (byDocument.containsKey(document)) {
      return; // the open exchange finds the same difference
    }
    Optional<SharedScope> scope = scopes.sharedScopeOf(document);
    long at = backoffs.notBefore(document, context.now() + delay);
    boolean isTaken = scope.isPresent() && !context.outbox().isMute();
    if (isTaken && (wishes.isFull() || wishes.add(document, at))) {
      scope.ifPresent(SharedScope::moved);
    }
  }

  public void pushWhole(SharedScope scope, DocumentId document) {
    newDocuments.add(scope, document);
  }

  /** Pushes the blocks that are newer than the peer's state, which is hashed under the key. */
  public void pushNewer(SharedScope scope, DocumentId document, StateKey key, long state8) {
    if (!byDocument.containsKey(document)) {
      newDocuments.addNewer(scope, document, key, state8);
    }
  }

  private boolean mayOpen() {
    return byDocument.size() < OWN_OPEN_MAX && !isLoaded();
  }

  private boolean isLoaded() {
    return OpenExchange.isEnough(byDocument.values(), context.outbox());
  }

  /** Returns when {@link #openWished} is due. At capacity, only an input can make it due. */
  public long wishAt() {
    return mayOpen() ? wishes.nextAt() : Long.MAX_VALUE;
  }

  /** Opens the exchanges of the documents that are due, as far as the limits allow. */
  public void openWished() {
    while (wishes.size() > 0 && mayOpen()) {
      Optional<DocumentId> next = wishes.take(context.now());
      if (next.isEmpty()) {
        return;
      }
      open(next.get());
    }
  }

  private void open(DocumentId document) {
    Optional<SharedScope> scope = scopes.sharedScopeOf(document);
    if (scope.isEmpty() || byDocument.containsKey(document)) {
      return;
    }
    OpenExchange open = begin(document, scope.get(), Delivery.Origin.EXCHANGE, Optional.empty());
    open.openedAt = context.now();
    step(open, () -> open.exchange.open(context.now()), Optional.empty());
  }

  private void pushInExchange(SharedScope scope, DocumentView view) {
    if (byDocument.containsKey(view.id())) {
      return;
    }
    pushes.peerKnows(view.id());
    OpenExchange open = begin(view.id(), scope, Delivery.Origin.EXCHANGE, Optional.empty());
    Message.Intro intro = LivePushes.intro(scope, view.name());
    step(open, () -> open.exchange.pushAll(intro, context.now()), Optional.empty());
  }

  private OpenExchange begin(
      DocumentId document, SharedScope scope, Delivery.Origin origin, Optional<DocumentName> name) {
    wishes.remove(document);
    DocumentExchange exchange =
        new DocumentExchange(
            new ExchangeSetup(
                LocalDocument.of(scope, document),
                context.isSelfSmaller(),
                context.options(),
                context::newXid,
                new ExchangeTimers(context.random(), context::rttAtMost),
                context::packTarget,
                tipRoom,
                context.random(),
                sketches));
    OpenExchange open = new OpenExchange(exchange, scope, origin, name);
    byDocument.put(document, open);
    scope.workBegins();
    context.outbox().addSource(exchange);
    return open;
  }

  // ---- incoming messages ----

  /** Returns the exchange with the given id. */
  public Optional<Exchange> exchange(long xid) {
    return Optional.ofNullable(byXid.get(xid)).map(open -> open.exchange);
  }

  public void docOpen(Message.DocOpen message, Charge charge) {
    Optional<SharedScope> scope = scopes.sharedScopeOf(message.document());
    if (ended.contains(message.xid())) {
      return;
    }
    OpenExchange open = byDocument.get(message.document());
    boolean isOwnNumber = !context.isPeersXid(message.xid());
    if (isOwnNumber && (open == null || open.exchange.xid() != message.xid())) {
      context.faults().strange("opens an exchange with an id that is reserved for this side");
      return;
    }
    if (scope.isEmpty()) {
      context.resetExchange(message.xid(), ErrorCode.NO_DOC);
      return;
    }
    if (open == null && byDocument.size() >= OPEN_MAX) {
      context.resetExchange(message.xid(), ErrorCode.BUSY);
      return;
    }
    pushes.peerKnows(message.document());
    if (!isOwnNumber && viewOf(message.document()).isPresent()) {
      context.faults().opens(message.document());
    }
    if (open != null) {
      step(open, () -> open.exchange.message(message, context.now()), Optional.of(charge));
    } else if (!isLoaded()) {
      answer(scope.get(), message, charge);
    } else if (!openings.add(message, charge, context.now())) {
      context.resetExchange(message.xid(), ErrorCode.BUSY);
    }
  }

  private void answer(SharedScope scope, Message.DocOpen message, Charge charge) {
    OpenExchange one = begin(message.document(), scope, Delivery.Origin.EXCHANGE, Optional.empty());
    step(one, () -> one.exchange.message(message, context.now()), Optional.of(charge));
  }

  /** Answers the DOC_OPEN requests that were deferred until the peer's memory use dropped. */
  private void answerWaiting() {
    while (!openings.isEmpty() && byDocument.size() < OPEN_MAX && !isLoaded()) {
      openings.next(context.now()).ifPresent(this::answer);
    }
  }

  private void answer(Openings.Opening opening) {
    Message.DocOpen message = opening.message();
    Optional<SharedScope> scope = scopes.sharedScopeOf(message.document());
    if (scope.isPresent() && !byDocument.containsKey(message.document())) {
      answer(scope.get(), message, opening.charge());
      exchange(message.xid()).ifPresent(opening.charge()::belongsTo);
    }
    opening.charge().release();
  }

  /** Handles the requests that were deferred until the exchange's send backlog was drained. */
  private void goOn(OpenExchange open) {
    while (!open.waiting.isEmpty() && !open.exchange.isFull()) {
      OpenExchange.Heard heard = open.waiting.removeFirst();
      step(
          open,
          () -> open.exchange.message(heard.message(), context.now()),
          Optional.of(heard.charge()));
      heard.charge().release();
    }
  }

  /** Handles a message of an open or recently closed exchange. */
  public void message(Message message, Charge charge) {
    OpenExchange open = byXid.get(message.xid());
    if (open == null) {
      SessionContext.isReadable(() -> late(message));
      return;
    }
    pushes.peerKnows(open.exchange.document());
    context.faults().goesOn(message, open.exchange.document());
    open.roundTrip(message.xid(), context.now()).ifPresent(context::rttMeasured);
    questions.heard(open, message, context.now());
    if (message instanceof Message.Need && open.exchange.isFull()) {
      charge.hold();
      open.waiting.addLast(new OpenExchange.Heard(message, charge));
      return;
    }
    step(open, () -> open.exchange.message(message, context.now()), Optional.of(charge));
  }

  /** Handles a DONE for a closed exchange. Unknown heads cause a new exchange. */
  private void late(Message message) {
    Optional<DocumentId> document = ended.document(message.xid());
    Optional<DocumentView> view = document.flatMap(this::viewOf);
    Optional<SharedScope> scope = document.flatMap(scopes::sharedScopeOf);
    if (view.isPresent() && scope.isPresent() && message instanceof Message.Done done) {
      AnnouncedHeads heads = ended.heads(done);
      Frontier mine = view.get().heads();
      heads.settleUnion(mine, view.get());
      if (heads.areTheirs(mine)) {
        inSync(scope.get(), view.get().id(), mine, heads.movedTo(mine));
      } else if (done.heads().isPresent()
          && !done.heads().get().listed().stream().allMatch(view.get()::known)) {
        wish(view.get().id());
      }
    }
  }

  private Optional<DocumentView> viewOf(DocumentId document) {
    return scopes
        .sharedScopeOf(document)
        .flatMap(SharedScope::view)
        .flatMap(scope -> scope.document(document));
  }

  /** Handles a RESET. Returns false if the id does not belong to a document exchange. */
  public boolean wasReset(Message.Reset reset) {
    OpenExchange open = byXid.get(reset.xid());
    if (open == null) {
      return ended.contains(reset.xid());
    }
    if (open.exchange.xid() == reset.xid()) {
      apply(open, open.exchange.wasReset(reset.code()), Optional.empty());
    }
    return true;
  }

  public void pack(Message.Pack pack, Charge charge) {
    if (byXid.containsKey(pack.xid()) || ended.contains(pack.xid())) {
      message(pack, charge);
    } else if (pack.document().isPresent()) {
      packOfOther(pack, pack.document().get(), charge);
    }
  }

  /** Handles a pack that starts a new exchange or belongs to no exchange. */
  private void packOfOther(Message.Pack pack, DocumentId document, Charge charge) {
    Optional<Places.Place> place = places.of(document, pack.intro(), pack.xid());
    Optional<List<PackRecord>> records =
        place.flatMap(any -> places.records(PackBody.of(pack), document, pack.xid()));
    if (place.isEmpty() || records.isEmpty()) {
      return;
    }
    pushes.peerKnows(document);
    OpenExchange open = byDocument.get(document);
    boolean isAlone = pack.xid() == 0 || open != null || !context.isPeersXid(pack.xid());
    if (isAlone) {
      deliver(place.get(), document, Delivery.Origin.NEW_DOCUMENT, records.get(), charge);
    } else if (byDocument.size() >= OPEN_MAX) {
      context.resetExchange(pack.xid(), ErrorCode.BUSY);
    } else {
      Places.Place found = place.get();
      OpenExchange begun =
          begin(document, found.scope(), Delivery.Origin.NEW_DOCUMENT, found.name());
      begun.exchange.receiveAll(pack.xid(), context.now());
      step(begun, () -> begun.exchange.message(pack, context.now()), Optional.of(charge));
    }
  }

  public void push(Message.Push push, Charge charge) {
    Optional<Places.Place> place = places.of(push.document(), push.intro(), 0);
    Optional<List<PackRecord>> records =
        place.flatMap(any -> places.records(PackBody.of(push), push.document(), 0));
    if (place.isPresent() && records.isPresent()) {
      pushes.peerKnows(push.document());
      place.get().scope().live(context.now(), context.aboutAsLongAs(ExchangeTimers.SECOND));
      deliver(place.get(), push.document(), Delivery.Origin.PUSH, records.get(), charge);
    }
  }

  private void deliver(
      Places.Place place,
      DocumentId document,
      Delivery.Origin origin,
      List<PackRecord> records,
      Charge charge) {
    OpenExchange open = byDocument.get(document);
    if (open != null) {
      open.exchange.awaitsStray();
    }
    long xid = open == null ? 0 : open.exchange.xid();
    deliveries.begin(
        new Deliveries.UnderWay(place.scope(), document, origin, xid, -1, charge),
        place.name(),
        records);
  }

  // ---- local events ----

  public void stored(DeliveryResult result) {
    Deliveries.UnderWay ended = deliveries.end(result.number());
    if (result.added() > 0) {
      ended.scope().progressed(context.now());
      context.faults().succeeded(ended.document());
    }
    OpenExchange open = byDocument.get(ended.document());
    if (open != null) {
      step(
          open,
          () -> open.exchange.stored(ended.xid(), ended.pack(), result, context.now()),
          Optional.empty());
      progress(open.exchange);
    } else if (!result.missing().isEmpty() || result.isRefused()) {
      wish(ended.document());
    }
    if (ended.pack() < 0 && result.rejections().stream().anyMatch(r -> r.isSendersFault())) {
      String reason = result.rejections().get(0).reason();
      context.fault(SessionOutput.Severity.GRAVE, SessionOutput.Cause.BAD_BLOCKS, reason);
    }
  }

  private void progress(DocumentExchange exchange) {
    context.output(
        new SessionOutput.Progress(
            exchange.document(), exchange.blocksReceived(), exchange.blocksExpected()));
  }

  public void appended(DocumentId document, List<SignedBlock> blocks) {
    Optional<SharedScope> scope = scopes.sharedScopeOf(document).filter(SharedScope::sends);
    if (scope.isEmpty() || blocks.isEmpty()) {
      return;
    }
    OpenExchange open = byDocument.get(document);
    if (open != null) {
      open.exchange.grewBeside(blocks.size());
    }
    if (open != null && open.exchange.holdsPushes()) {
      open.isWishedAgain |= !pushes.hold(document, blocks);
    } else {
      pushNow(scope.get(), document, blocks);
    }
  }

  private void pushNow(SharedScope scope, DocumentId document, List<SignedBlock> blocks) {
    Optional<DocumentView> view = scope.view().flatMap(docs -> docs.document(document));
    if (view.isPresent() && !pushes.push(scope, view.get(), blocks)) {
      wish(document);
    }
  }

  /** Sends the pushes that waited for the exchange, except for blocks that the exchange sends. */
  private void releaseHeld(OpenExchange open) {
    DocumentId document = open.exchange.document();
    if (!pushes.isHolding(document) || open.exchange.holdsPushes()) {
      return;
    }
    List<SignedBlock> blocks = new ArrayList<>();
    boolean isReadable =
        SessionContext.isReadable(
            () ->
                pushes.takeHeld(document).stream()
                    .flatMap(cid -> viewOf(document).flatMap(view -> view.block(cid)).stream())
                    .filter(signed -> !open.exchange.covers(BlockHeader.of(signed.block())))
                    .forEach(blocks::add));
    if (isReadable && !blocks.isEmpty()) {
      pushNow(open.scope, document, blocks);
    }
  }

  /** Returns the time at which {@link #retry} must be called. */
  public long retryAt() {
    long next = Long.MAX_VALUE;
    for (OpenExchange open : byDocument.values()) {
      next = Math.min(next, open.exchange.deadline());
    }
    return next;
  }

  /** Retries or abandons the exchanges whose deadline has passed. */
  public void retry(boolean isBusy) {
    for (OpenExchange open : List.copyOf(byDocument.values())) {
      boolean isSlow = isBusy || questions.isStillToCome(open.question, context.now());
      if (open.exchange.deadline() <= context.now()) {
        step(open, () -> open.exchange.tick(context.now(), isSlow), Optional.empty());
      }
    }
  }

  /** Performs the work that the last input or sent frame has made possible. */
  public void settle() {
    openWished();
    for (OpenExchange open : List.copyOf(byDocument.values())) {
      if (open.exchange.isUnreadable()) {
        apply(open, open.exchange.unreadable(), Optional.empty());
      } else {
        goOn(open);
        releaseHeld(open);
      }
    }
    answerWaiting();
  }

  /** Drops all work because the peer is not reading. Sync restarts when the peer reads again. */
  public void suspend() {
    openings.clear();
    wishes.clear();
    newDocuments.clear();
    pushes.clear();
    for (OpenExchange open : List.copyOf(byDocument.values())) {
      apply(open, open.exchange.drop(), Optional.empty());
    }
  }

  /** Ends the exchanges in scopes that are no longer shared. */
  public void dropUnshared() {
    for (OpenExchange open : List.copyOf(byDocument.values())) {
      if (!scopes.isShared(open.scope)) {
        context.resetExchange(open.exchange.xid(), ErrorCode.NO_DOC);
        apply(open, open.exchange.drop(), Optional.empty());
      }
    }
  }

  // ---- effects ----

  /** Passes an event to an exchange, and ends the exchange if its document is unreadable. */
  private void step(
      OpenExchange open, Supplier<List<ExchangeEffect>> event, Optional<Charge> charge) {
    List<ExchangeEffect> effects;
    try {
      effects = event.get();
    } catch (UnreadableDocumentException e) {
      effects = open.exchange.unreadable();
    }
    apply(open, effects, charge);
  }

  private void apply(OpenExchange open, List<ExchangeEffect> effects, Optional<Charge> charge) {
    DocumentExchange exchange = open.exchange;
    if (exchange.xid() != 0 && open.xids.add(exchange.xid())) {
      byXid.put(exchange.xid(), open);
      open.outdated().ifPresent(byXid::remove);
    }
    if (open.credit != exchange.credit()) {
      context.outbox().drop(open.credit);
      open.credit = exchange.credit();
    }
    for (ExchangeEffect effect : effects) {
      if (effect instanceof ExchangeEffect.Send send) {
        open.question = questions.after(open.question, send.message());
        context.outbox().small(send.message(), exchange.credit());
      } else if (effect instanceof ExchangeEffect.SendLater later) {
        context.outbox().later(later.maker(), later.bytes(), Optional.of(exchange.credit()));
      } else if (effect instanceof ExchangeEffect.Deliver deliver) {
        begin(open, deliver, charge.orElseThrow());
      } else if (effect instanceof ExchangeEffect.InSync inSync) {
        inSync(open.scope, exchange.document(), inSync.heads(), inSync.before());
      } else if (effect instanceof ExchangeEffect.Closed end) {
        end(open);
        if (end.again()) {
          wish(exchange.document());
        }
      } else if (effect instanceof ExchangeEffect.Failed failed) {
        context.outbox().drop(exchange.credit());
        end(open);
        failed(exchange.document(), failed);
      }
    }
  }

  private void begin(OpenExchange open, ExchangeEffect.Deliver deliver, Charge charge) {
    boolean isNew = viewOf(open.exchange.document()).isEmpty();
    deliveries.begin(
        open.underWay(deliver, charge), isNew ? open.name : Optional.empty(), deliver.records());
  }

  private void inSync(
      SharedScope scope, DocumentId document, Frontier heads, Optional<Digest> before) {
    before.ifPresent(old -> scope.peerMoved(document, old, heads));
    scope.progressed(context.now());
    context.faults().succeeded(document);
    backoffs.succeeded(document);
    context.output(new SessionOutput.DocumentInSync(document, heads));
  }

  private void end(OpenExchange open) {
    DocumentExchange exchange = open.exchange;
    byDocument.remove(exchange.document());
    byXid.keySet().removeAll(open.xids);
    open.xids.forEach(xid -> ended.add(xid, exchange));
    context.outbox().removeSource(exchange);
    open.waiting.forEach(heard -> heard.charge().release());
    open.waiting.clear();
    releaseHeld(open);
    open.scope.workEnds();
    if (open.isWishedAgain) {
      wish(exchange.document());
    }
  }

  private void failed(DocumentId document, ExchangeEffect.Failed failed) {
    long retryAt = backoffs.failed(document, failed.isPeersFault(), context.now());
    context.faults().failed(failed.code(), failed.isPeersFault(), failed.reason());
    context.output(new SessionOutput.ExchangeFailed(document, failed.code(), retryAt));
    wish(document);
  }
}
