package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.internal.exchange.ExchangeRecord.State;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Handles NEED messages: serves the individually requested blocks and compares the blocks of forked
 * authors.
 */
public final class ExchangeRepair {
  /** The maximum number of comparisons of one author's blocks in one exchange. */
  public static final int COMPARED_MAX = 8;

  private final ExchangeRecord record;
  private final ExchangeEnding ending;

  /** The number of comparisons so far for each forked author, keyed by author8. */
  private final Map<Long, Integer> compared = new HashMap<>();

  /** True if the blocks of a forked author were sent as a sketch. */
  private boolean isForkSketched;

  ExchangeRepair(ExchangeRecord record, ExchangeEnding ending) {
    this.record = record;
    this.ending = ending;
  }

  /** Resets the state for a new exchange id. */
  void reset() {
    compared.clear();
    isForkSketched = false;
  }

  boolean isForkSketched() {
    return isForkSketched;
  }

  void need(Message.Need need) {
    if (record.state != State.TRANSFER && record.state != State.REPAIR) {
      return;
    }
    if (need.forked().stream().anyMatch(forked -> forked.form() > Message.FORM_SKETCH)) {
      record.fail(
          ErrorCode.UNSUPPORTED, false, "unsupported form for the blocks of a forked author");
      return;
    }
    if (record.here.isAbsent()) {
      return;
    }
    if (!record.here.sends() && !need.digests().isEmpty()) {
      return; // empty answers would fail the exchange, as this side's fault, before all blocks
      // arrive
    }
    record.state = State.REPAIR;
    ending.peerNeedsMore();
    Repair repair = Repair.of(record.here.view(), asOftenAsMayBe(need));
    repair.asksBack(record.xid).ifPresent(ending::ask);
    if (!repair.toShow().isEmpty()) {
      ending.needsMore();
      show(repair.toShow());
    }
    record.out.send(record.here.view(), repair.segments());
    record.out.release();
  }

  /**
   * Removes the authors that have reached the comparison limit from the request. The limit exists
   * because each comparison reads all blocks of the author.
   */
  private Message.Need asOftenAsMayBe(Message.Need need) {
    TipTable tips = new TipTable(record.here.view().tips());
    Set<Long> named = new HashSet<>();
    List<Message.Forked> some = new ArrayList<>();
    for (Message.Forked forked : need.forked()) {
      boolean isNew = named.add(forked.author8()) && !tips.of(forked.author8()).isEmpty();
      int times = isNew ? compared.merge(forked.author8(), 1, Integer::sum) : 1;
      if (compared.getOrDefault(forked.author8(), times) <= COMPARED_MAX) {
        some.add(forked);
      }
    }
    return new Message.Need(need.xid(), need.digests(), need.tips(), some, need.proofs());
  }

  /** Advertises the local blocks of forked authors. The peer answers each message with a pack. */
  void show(List<ForkedShow.Author> authors) {
    List<ForkedShow.Author> spoken =
        record.setup.sketches().areForksRead()
            ? authors
            : authors.stream().map(one -> new ForkedShow.Author(one.author8(), 0)).toList();
    ForkedShow show = new ForkedShow(record.xid, spoken, record::freshKey);
    Inbound expecting = record.in;
    expecting.expect();
    record.sendLater(
        () -> record.here.found().flatMap(view -> next(show, view, expecting)), show.bytes());
  }

  private Optional<Message> next(ForkedShow show, DocumentView view, Inbound expecting) {
    Optional<Message.Need> need = show.next(view);
    if (need.isPresent() && show.hasMore()) {
      expecting.expect();
    }
    isForkSketched |=
        need.stream().flatMap(one -> one.forked().stream()).anyMatch(f -> f.sketch().isPresent());
    return need.map(one -> one);
  }
}
