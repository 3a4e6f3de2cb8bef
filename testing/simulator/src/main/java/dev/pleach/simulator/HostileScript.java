package dev.pleach.simulator;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.internal.Heads;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.simulator.internal.hostile.HostileConnection;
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
  DEAF(_ -> {}),

  /** Sends random bytes. */
  GARBAGE(link -> link.frame(link.randomBytes(link.random().between(1, 2_000)))),

  /** Sends received frames back with some bits flipped. */
  TURNED_BITS(
      link ->
          link.randomRecentFrame()
              .ifPresent(
                  received -> {
                    byte[] flipped = received.clone();
                    for (int i = link.random().between(1, 4); i > 0; i--) {
                      flipped[link.random().nextInt(flipped.length)] ^=
                          (byte) link.random().nextLong();
                    }
                    link.frame(flipped);
                  })),

  /** Repeatedly sends received frames back unchanged. */
  ECHO(link -> link.randomRecentFrame().ifPresent(link::frame)),

  /** Announces heads and tips that do not exist. */
  FALSE_HEADS(
      link -> {
        PackedItems tips =
            PackedItems.ofTips(
                List.of(new TipItem(link.random().nextLong(), 7, link.random().nextLong())));
        openDocument(link, randomHeads(link), 7, new OpenBody.Listed(true, tips));
      }),

  /** Pushes signed blocks whose parents do not exist. */
  ORPHANS(
      link -> {
        for (int i = 0; i < 8; i++) {
          DocumentName name = link.randomDocument();
          link.push(name, link.orphanBlock(name.documentId()));
        }
      }),

  /**
   * Pushes blocks with a forged author, blocks of another document, and blocks with an impossible
   * height.
   */
  FORGERIES(
      link -> {
        DocumentName name = link.randomDocument();
        AuthorId other = AuthorId.of(SimulatedKeys.generateKey(link.random()).publicKey());
        link.push(name, link.firstBlock(other, name.documentId(), 1));
        link.push(name, link.firstBlock(link.ownAuthor(), link.randomDocument().documentId(), 1));
        link.push(name, link.firstBlock(link.ownAuthor(), name.documentId(), 9));
      }),

  /**
   * Pushes malformed blocks that have the keys of a block but, for example, too many links,
   * duplicate links or links to something other than a block.
   */
  MISSHAPEN(
      link -> {
        DocumentName name = link.randomDocument();
        byte[] block = link.malformedBlock(name.documentId());
        link.push(name, block, Optional.of(Signature.of(link.randomBytes(Signature.BYTES))));
      }),

  /**
   * Pushes valid blocks, each signed by a new author. The documents therefore accumulate an
   * unbounded number of heads, and ops that have no effect or conflict with each other. The blocks
   * violate no rule, so the peer can be reported only for not responding.
   */
  STRANGERS(
      link -> {
        DocumentName name = link.randomDocument();
        link.push(name, link.newAuthorBlock(name.documentId()));
      }),

  /**
   * Signs many different first blocks of one author chain, and sends different blocks to each peer.
   */
  FORKS(
      link -> {
        if (link.random().chance(0.1)) {
          DocumentName name = link.randomDocument();
          link.push(name, link.firstBlock(link.ownAuthor(), name.documentId(), 1));
        }
      }),

  /** Writes a separate author chain for each connected peer. */
  TWO_FACED(
      link -> {
        DocumentName name = link.randomDocument();
        link.push(name, link.nextBlock(name.documentId()));
      }),

  /** Reports a different digest every time, and opens the same documents repeatedly. */
  RESTLESS(
      link -> {
        link.sendMessage(new Message.ScopeDigests(0, List.of(link.claim(1))));
        openDocument(link, Heads.of(Frontier.EMPTY), 0, emptyTipList());
      }),

  /** Claims the largest representable numbers of documents, blocks and heads. */
  CLAIMS(
      link -> {
        link.sendMessage(new Message.ScopeDigests(0, List.of(link.claim(Block.COUNT_MAX))));
        Heads heads =
            new Heads(Block.COUNT_MAX, PackedItems.ofDigests(List.of(link.randomDigest())));
        openDocument(link, heads, Block.COUNT_MAX, emptyTipList());
      }),

  /** Sends random sketch symbols that do not encode any set. */
  SYMBOLS(
      link -> {
        long xid = link.nextXid();
        byte[] symbols = link.randomBytes(25 * link.random().between(1, 200));
        link.sendMessage(
            new Message.ScopeSketch(
                xid, link.scopeTags(), List.of(0L), Optional.empty(), 1_000, 0, symbols));
        openDocument(
            link,
            randomHeads(link),
            1_000,
            new OpenBody.Sketched(link.randomSum(), 1_000, symbols));
      }),

  /** Requests all blocks, never returns flow-control credit, and starts over. */
  GREED(
      link -> {
        for (int i = 0; i < 4; i++) {
          openDocument(link, Heads.of(Frontier.EMPTY), 0, emptyTipList());
        }
      }),

  /** Requests nonexistent blocks and tips in nonexistent exchanges. */
  NEEDS(
      link -> {
        long xid = link.random().nextInt(64);
        PackedItems digests =
            PackedItems.ofDigests(List.of(link.randomDigest(), link.randomDigest()));
        PackedItems tips = PackedItems.ofTips(List.of(new TipItem(link.random().nextLong(), 1, 1)));
        link.sendMessage(new Message.Need(xid, digests, tips, List.of()));
        link.sendMessage(new Message.Ack(xid, link.random().nextInt(9), Optional.empty()));
        link.sendMessage(new Message.Credit(xid, 1L << link.random().nextInt(52)));
        link.sendMessage(new Message.Reset(xid, link.random().nextInt(12)));
      });

  private final Consumer<HostileConnection> step;

  HostileScript(Consumer<HostileConnection> step) {
    this.step = step;
  }

  /** Runs one step of the script. A hostile peer runs several steps per second. */
  void runStep(HostileConnection link) {
    step.accept(link);
  }

  /**
   * Returns false if all blocks that the script sends are valid and take effect. The honest peers
   * then converge only after the script stops.
   */
  boolean violatesProtocol() {
    return !EnumSet.of(STRANGERS, FORKS, TWO_FACED).contains(this);
  }

  /** Returns true if the hostile peer consumes the frames that it receives. */
  boolean consumesFrames() {
    return this != DEAF;
  }

  private static void openDocument(
      HostileConnection link, Heads heads, long blocks, OpenBody body) {
    link.sendMessage(
        new Message.DocOpen(
            link.nextXid(), link.randomDocument().documentId(), heads, blocks, body));
  }

  private static OpenBody emptyTipList() {
    return new OpenBody.Listed(true, PackedItems.none(PackedItems.TIP_BYTES));
  }

  private static Heads randomHeads(HostileConnection link) {
    return Heads.of(
        Frontier.of(List.of(Cid.ofBlock(link.randomDigest()), Cid.ofBlock(link.randomDigest()))));
  }
}
