package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.internal.network.FormerInvite;
import dev.pleach.docdb.internal.network.InviteLetters;
import dev.pleach.docdb.internal.network.Reach;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import java.util.List;
import java.util.Optional;

/**
 * What another device needs to join a database, as one {@link #link}: {@code pleach:} and letters,
 * with a checksum, so that a mistyped letter does not lead to another, empty database. Keep it as
 * secret as what it gives: of an open database everything.
 *
 * @param database the database
 * @param peers where members can be dialled; at most {@link #PEERS_MAX}
 * @param signals signalling servers on which members are found over WebRTC
 * @param topic where they gather there, if they name one
 * @param secret makes a device a member of a closed database
 */
public record Invite(
    DatabaseId database,
    List<PeerAddress> peers,
    List<String> signals,
    Optional<Topic> topic,
    Optional<InviteSecret> secret) {
  /** Most addresses of peers. */
  public static final int PEERS_MAX = 16;

  /** Copies the lists. */
  public Invite {
    peers = List.copyOf(peers);
    signals = List.copyOf(signals);
    if (peers.size() > PEERS_MAX) {
      throw new IllegalArgumentException(
          "an invite names at most " + PEERS_MAX + " addresses, got " + peers.size());
    }
    if (secret.isPresent() && !database.isClosed()) {
      throw new IllegalArgumentException("an open database has no members to become one of");
    }
  }

  /** An invite that makes nobody a member. */
  public Invite(
      DatabaseId database, List<PeerAddress> peers, List<String> signals, Optional<Topic> topic) {
    this(database, peers, signals, topic, Optional.empty());
  }

  /** An invite to dial peers. */
  public Invite(DatabaseId database, List<PeerAddress> peers) {
    this(database, peers, List.of(), Optional.empty());
  }

  /**
   * Reads a link as people hand it on: in capitals, broken into lines, with brackets, quotes or a
   * full stop around it. A database address is read too, as an invite without peers, and so are the
   * links {@code pleach://join?database=…} of earlier versions.
   *
   * @throws IllegalArgumentException if it is neither, or a letter is changed or missing; never
   *     with the text, which may be a secret with a typing error
   */
  public static Invite parse(String text) {
    return FormerInvite.isOne(text) ? FormerInvite.parse(text) : InviteLetters.read(text);
  }

  /**
   * Returns the link. It has lower-case letters, digits and one colon, so no shell, mail or message
   * changes it; its capitals mean the same and make a smaller QR code.
   *
   * @throws IllegalArgumentException if the addresses are too long for a link
   */
  public String link() {
    return InviteLetters.write(this);
  }

  /** Returns this invite with what makes a device a member of a closed database. */
  public Invite withSecret(InviteSecret other) {
    return new Invite(database, peers, signals, topic, Optional.of(other));
  }

  /** Returns true if there are peers, and none that other machines can reach. */
  public boolean isForThisMachineOnly() {
    return !peers.isEmpty() && peers.stream().noneMatch(Reach::isBeyondThisMachine);
  }

  /** Says nothing of the database and the topic, which are secrets. */
  @Override
  public String toString() {
    return "Invite" + peers + signals;
  }
}
