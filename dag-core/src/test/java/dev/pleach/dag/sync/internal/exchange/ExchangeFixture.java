package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Heads;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.MessageSamples;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.dag.sync.internal.pack.PackBody;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Provides two sides of an exchange, blocks and messages. The side A is the initiator. */
abstract class ExchangeFixture {
  static final long MILLI = 1_000_000;
  static final PackedItems NO_NAMES = PackedItems.none(PackedItems.NAME_BYTES);
  static final PackedItems NO_TIPS = PackedItems.none(PackedItems.TIP_BYTES);
  static final PackedItems NO_DIGESTS = PackedItems.none(PackedItems.DIGEST_BYTES);
  private static final Optional<Signature> SIGNATURE = Optional.of(Signature.of(new byte[64]));

  final ExchangeSide a = new ExchangeSide(true);
  final ExchangeSide b = new ExchangeSide(false);
  private int blockNumber;

  /** Returns an author whose 8-byte prefix is the given number. */
  static AuthorId author(long number) {
    return AuthorId.of(ByteBuffer.allocate(32).putLong(number).array());
  }

  /** Returns a new chain of an author. */
  List<SignedBlock> chain(long author, int length) {
    return append(author(author), Optional.empty(), length);
  }

  /** Returns new blocks that continue a chain. A second call with the same chain forks. */
  List<SignedBlock> after(List<SignedBlock> chain, int length) {
    return append(tip(chain).author(), Optional.of(tip(chain)), length);
  }

  private List<SignedBlock> append(AuthorId author, Optional<Block> from, int length) {
    List<SignedBlock> blocks = new ArrayList<>();
    Optional<Block> back = from;
    for (int i = 0; i < length; i++) {
      blocks.add(block(author, back, List.of()));
      back = Optional.of(tip(blocks));
    }
    return blocks;
  }

  /** Returns the first block of an author, whose parent is the tip of a chain. */
  List<SignedBlock> child(long author, List<SignedBlock> chain) {
    return List.of(block(author(author), Optional.empty(), List.of(tip(chain))));
  }

  private SignedBlock block(AuthorId author, Optional<Block> back, List<Block> parents) {
    byte[] payload = ByteBuffer.allocate(4).putInt(blockNumber++).array();
    return new SignedBlock(
        Block.append(author, MessageSamples.DOC, back, parents, 1, payload), SIGNATURE);
  }

  /** Returns one first block for each of the authors from a number on. */
  List<SignedBlock> authors(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(i -> chain(i, 1).get(0)).toList();
  }

  static Block tip(List<SignedBlock> chain) {
    return chain.get(chain.size() - 1).block();
  }

  /** Adds blocks to both sides, and returns the blocks. */
  List<SignedBlock> shared(List<SignedBlock> blocks) {
    a.add(blocks);
    b.add(blocks);
    return blocks;
  }

  /** Opens the exchange at A, and returns the messages of each trip, separated by bars. */
  String run() {
    int from = a.sent.size();
    a.open();
    return runFrom(from);
  }

  /** Continues an exchange with the messages of A from an index on. */
  String runFrom(int index) {
    List<String> trips = new ArrayList<>();
    List<Message> trip = List.copyOf(a.sent.subList(index, a.sent.size()));
    while (!trip.isEmpty()) {
      trips.add(ExchangeSide.describe(trip));
      ExchangeSide receiver = trips.size() % 2 == 1 ? b : a;
      int from = receiver.sent.size();
      for (Message message : trip) {
        if (receiver.outcome().equals("open")) {
          receiver.receive(message);
        }
        while (!receiver.deliveries.isEmpty()) {
          receiver.store();
        }
      }
      trip = List.copyOf(receiver.sent.subList(from, receiver.sent.size()));
    }
    return String.join(" | ", trips);
  }

  /** Runs an exchange, and checks that both sides close the exchange with the union. */
  String sync() {
    Set<Cid> union = new HashSet<>(a.document.cids());
    union.addAll(b.document.cids());
    String trips = run();
    assertThat(List.of(a.outcome(), b.outcome())).as(trips).containsOnly("closed");
    assertThat(a.document.cids().equals(union) && b.document.cids().equals(union))
        .as(trips)
        .isTrue();
    return trips;
  }

  static Heads heads(List<SignedBlock> chain) {
    return Heads.of(Frontier.of(List.of(tip(chain).cid())));
  }

  static Message.DocOpen open(long xid, DocumentView view) {
    PackedItems tips = PackedItems.ofTips(view.tips().stream().map(TipItem::of).toList());
    return open(xid, Heads.of(view.heads()), view.blockCount(), new OpenBody.Listed(true, tips));
  }

  static Message.DocOpen open(long xid, Heads heads, long blocks, OpenBody body) {
    return new Message.DocOpen(xid, MessageSamples.DOC, heads, blocks, body);
  }

  /** Returns a complete DOC_DELTA of a peer that has only one chain. */
  static Message.DocDelta delta(
      long xid, List<SignedBlock> chain, boolean packsComing, TipItem... wants) {
    PackedItems items = PackedItems.ofTips(List.of(wants));
    return new Message.DocDelta(
        xid, heads(chain), chain.size(), items, NO_NAMES, packsComing, false);
  }

  static Message.Pack pack(long xid, long index, boolean isLast, List<SignedBlock> blocks) {
    PackBody body =
        blocks.isEmpty()
            ? new PackBody(Message.ENC_PLAIN, 0, new byte[0], new byte[0])
            : MessageSamples.compact(blocks);
    return pack(xid, index, isLast, body);
  }

  static Message.Pack pack(long xid, long index, boolean isLast, PackBody body) {
    return new Message.Pack(
        xid,
        Optional.empty(),
        Optional.empty(),
        index,
        isLast,
        body.enc(),
        body.rawLength(),
        body.body(),
        body.signatures());
  }

  static Message.Done done(long xid, List<SignedBlock> chain) {
    return new Message.Done(xid, 1, Optional.of(heads(chain)), chain.size());
  }

  static Message.Ack ack(long xid, long packs) {
    return new Message.Ack(xid, packs, Optional.of(NO_DIGESTS));
  }

  static Message.Need need(long xid, List<SignedBlock> blocks) {
    List<Digest> digests = blocks.stream().map(one -> one.block().cid().digest()).toList();
    return new Message.Need(xid, PackedItems.ofDigests(digests), NO_TIPS, List.of());
  }

  static Message.Need need(long xid, Message.Forked forked) {
    return new Message.Need(xid, NO_DIGESTS, NO_TIPS, List.of(forked));
  }

  static Message.Forked emptyList(long author8) {
    return new Message.Forked(author8, PackedItems.none(PackedItems.ENTRY_BYTES));
  }
}
