package dev.pleach.simulator;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.OpenBody;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.TipItem;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A misbehaviour that a simulated hostile peer repeats several times per second on each connection.
 * Each script is one way to lie, stall, flood or forget state; a peer that follows no script is
 * honest. Under every script, the honest peers must converge and must store only signed blocks.
 */
public enum HostileScript {
  /** Sends the handshake and then consumes no frames, so that every sender is blocked. */
  DEAF(link -> {}),

  /** Sends random bytes. */
  GARBAGE(link -> link.frame(link.someBytes(link.chance().between(1, 2_000)))),

  /** Sends received frames back with some bits flipped. */
  TURNED_BITS(
      link ->
          link.someHeard()
              .ifPresent(
                  heard -> {
                    byte[] turned = heard.clone();
                    for (int i = link.chance().between(1, 4); i > 0; i--) {
                      turned[link.chance().nextInt(turned.length)] ^=
                          (byte) link.chance().nextLong();
                    }
                    link.frame(turned);
                  })),

  /** Repeatedly sends received frames back unchanged. */
  ECHO(link -> link.someHeard().ifPresent(link::frame)),

  /** Announces heads and tips that do not exist. */
  FALSE_HEADS(
      link -> {
        PackedItems tips =
            PackedItems.ofTips(
                List.of(new TipItem(link.chance().nextLong(), 7, link.chance().nextLong())));
        open(link, someHeads(link), 7, new OpenBody.Listed(true, tips));
      }),

  /** Pushes signed blocks whose parents do not exist. */
  ORPHANS(
      link -> {
        for (int i = 0; i < 8; i++) {
          DocumentName name = link.someDocument();
          link.push(name, link.orphan(name.documentId()));
        }
      }),

  /**
   * Pushes blocks with a forged author, blocks of another document, and blocks with an impossible
   * height.
   */
  FORGERIES(
      link -> {
        DocumentName name = link.someDocument();
        AuthorId other = AuthorId.of(SimulatedKeys.drawKey(link.chance()).publicKey());
        link.push(name, link.first(other, name.documentId(), 1));
        link.push(name, link.first(link.ownAuthor(), link.someDocument().documentId(), 1));
        link.push(name, link.first(link.ownAuthor(), name.documentId(), 9));
      }),

  /**
   * Pushes malformed blocks that have the keys of a block but, for example, too many links,
   * duplicate links or links to something other than a block.
   */
  MISSHAPEN(
      link -> {
        DocumentName name = link.someDocument();
        byte[] block = link.misshapen(name.documentId());
        link.push(name, block, Optional.of(Signature.of(link.someBytes(Signature.BYTES))));
      }),

  /**
   * Pushes valid blocks, each signed by a new author. The documents therefore accumulate an
   * unbounded number of heads, and ops that have no effect or conflict with each other. The blocks
   * violate no rule, so the peer can be reported only for not responding.
   */
  STRANGERS(
      link -> {
        DocumentName name = link.someDocument();
        link.push(name, link.stranger(name.documentId()));
      }),

  /**
   * Signs many different first blocks of one author chain, and sends different blocks to each peer.
   */
  FORKS(
      link -> {
        if (link.chance().chance(0.1)) {
          DocumentName name = link.someDocument();
          link.push(name, link.first(link.ownAuthor(), name.documentId(), 1));
        }
      }),

  /** Writes a separate author chain for each connected peer. */
  TWO_FACED(
      link -> {
        DocumentName name = link.someDocument();
        link.push(name, link.next(name.documentId()));
      }),

  /** Reports a different digest every time, and opens the same documents repeatedly. */
  RESTLESS(
      link -> {
        link.say(new Message.ScopeDigests(0, List.of(link.claim(1))));
        open(link, Heads.of(Frontier.EMPTY), 0, nothing());
      }),

  /** Claims the largest representable numbers of documents, blocks and heads. */
  CLAIMS(
      link -> {
        link.say(new Message.ScopeDigests(0, List.of(link.claim(Block.COUNT_MAX))));
        Heads heads = new Heads(Block.COUNT_MAX, PackedItems.ofDigests(List.of(link.someDigest())));
        open(link, heads, Block.COUNT_MAX, nothing());
      }),

  /** Sends random sketch symbols that do not encode any set. */
  SYMBOLS(
      link -> {
        long xid = link.nextXid();
        byte[] symbols = link.someBytes(25 * link.chance().between(1, 200));
        link.say(
            new Message.ScopeSketch(
                xid, link.scopeTags(), List.of(0L), Optional.empty(), 1_000, 0, symbols));
        open(link, someHeads(link), 1_000, new OpenBody.Sketched(link.someSum(), 1_000, symbols));
      }),

  /** Requests all blocks, never returns flow-control credit, and starts over. */
  GREED(
      link -> {
        for (int i = 0; i < 4; i++) {
          open(link, Heads.of(Frontier.EMPTY), 0, nothing());
        }
      }),

  /** Requests nonexistent blocks and tips in nonexistent exchanges. */
  NEEDS(
      link -> {
        long xid = link.chance().nextInt(64);
        PackedItems digests = PackedItems.ofDigests(List.of(link.someDigest(), link.someDigest()));
        PackedItems tips = PackedItems.ofTips(List.of(new TipItem(link.chance().nextLong(), 1, 1)));
        link.say(new Message.Need(xid, digests, tips, List.of(), PackedItems.none(8)));
        link.say(new Message.Ack(xid, link.chance().nextInt(9), Optional.empty()));
        link.say(new Message.Credit(xid, 1L << link.chance().nextInt(52)));
        link.say(new Message.Reset(xid, link.chance().nextInt(12)));
      });

  private final Consumer<HostileLink> turn;

  HostileScript(Consumer<HostileLink> turn) {
    this.turn = turn;
  }

  /** Runs one step of the script. A hostile peer runs several steps per second. */
  void turn(HostileLink link) {
    turn.accept(link);
  }

  /**
   * Returns false if all blocks that the script sends are valid and take effect. The honest peers
   * then converge only after the script stops.
   */
  boolean breaksRules() {
    return !EnumSet.of(STRANGERS, FORKS, TWO_FACED).contains(this);
  }

  /** Returns true if the hostile peer consumes the frames that it receives. */
  boolean isListening() {
    return this != DEAF;
  }

  private static void open(HostileLink link, Heads heads, long blocks, OpenBody body) {
    link.say(
        new Message.DocOpen(
            link.nextXid(),
            link.someDocument().documentId(),
            heads,
            blocks,
            PackedItems.none(PackedItems.NAME_BYTES),
            body));
  }

  private static OpenBody nothing() {
    return new OpenBody.Listed(true, PackedItems.none(PackedItems.TIP_BYTES));
  }

  private static Heads someHeads(HostileLink link) {
    return Heads.of(
        Frontier.of(List.of(Cid.ofBlock(link.someDigest()), Cid.ofBlock(link.someDigest()))));
  }
}
