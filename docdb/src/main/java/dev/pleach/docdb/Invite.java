package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.JsonConvertible;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.internal.network.InviteAddresses;
import dev.pleach.docdb.internal.network.InviteCodec;
import dev.pleach.docdb.internal.network.InviteParser;
import dev.pleach.docdb.internal.network.InviteRelays;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.SignalAddress;
import dev.pleach.port.Topic;
import java.util.List;
import java.util.Optional;

/**
 * The information that another device needs to join a database. An invite is shared as a
 * {@linkplain #link link}, which consists of {@code pleach:} followed by the encoded invite. The
 * link includes a checksum, so that a typing error cannot lead to a different, empty database.
 *
 * <p>Keep an invite as confidential as the access that it grants. An invite to a public database
 * grants full access.
 *
 * @param database the id of the database
 * @param peers the addresses at which members can be dialled, and the addresses of restricted
 *     relays with their tokens; at most {@link #PEERS_MAX}
 * @param signals the signalling servers on which members can be found for WebRTC connections
 * @param topic the topic that the members use on the signalling servers, or empty if they specify
 *     none
 * @param secret the secret that makes a device a member of a private database, or empty if the
 *     invite grants no membership
 */
public record Invite(
    DatabaseId database,
    List<PeerAddress> peers,
    List<String> signals,
    Optional<Topic> topic,
    Optional<InviteSecret> secret)
    implements JsonConvertible {
  /** The maximum number of peer addresses in an invite. */
  public static final int PEERS_MAX = 16;

  /**
   * Creates an invite with immutable copies of the lists.
   *
   * @throws IllegalArgumentException if there are more than {@link #PEERS_MAX} peers, or if a
   *     secret is given for a public database
   */
  public Invite {
    peers = List.copyOf(peers);
    signals = List.copyOf(signals);
    if (peers.size() > PEERS_MAX) {
      throw new IllegalArgumentException(
          "an invite contains at most " + PEERS_MAX + " addresses, got " + peers.size());
    }
    if (secret.isPresent() && !database.isPrivate()) {
      throw new IllegalArgumentException(
          "an invite to a public database cannot have a secret, because the database has"
              + " no members");
    }
  }

  /** Creates an invite that grants no membership. */
  public Invite(
      DatabaseId database, List<PeerAddress> peers, List<String> signals, Optional<Topic> topic) {
    this(database, peers, signals, topic, Optional.empty());
  }

  /** Creates an invite that contains only peer addresses, and grants no membership. */
  public Invite(DatabaseId database, List<PeerAddress> peers) {
    this(database, peers, List.of(), Optional.empty());
  }

  /**
   * Parses an invite link or a recovery link. The link may be in upper case, contain white space in
   * any position, or be surrounded by brackets, quotes or a full stop. The method also accepts a
   * database address, which yields an invite without peers, and the {@code
   * pleach://join?database=…} links of earlier versions.
   *
   * @throws IllegalArgumentException if the string has none of these forms, or if a character is
   *     wrong or missing. The message never includes the string, which may be a mistyped secret
   */
  public static Invite parse(String text) {
    return InviteParser.parse(text);
  }

  /**
   * Returns this invite as a link. The link consists of lower-case letters, digits and one colon,
   * so shells, email and messengers do not alter it. The upper-case form is equivalent, and
   * produces a smaller QR code.
   *
   * @throws IllegalArgumentException if the addresses are too long for a link
   */
  public String link() {
    return InviteCodec.encode(this);
  }

  /**
   * Returns a copy of this invite with the secret that makes a device a member of a private
   * database.
   */
  @CheckReturnValue
  public Invite withSecret(InviteSecret newSecret) {
    return new Invite(database, peers, signals, topic, Optional.of(newSecret));
  }

  /**
   * Returns true if this invite contains peer addresses, but none of them is reachable from another
   * machine.
   */
  public boolean isForThisMachineOnly() {
    return !peers.isEmpty() && peers.stream().noneMatch(InviteAddresses::isNonLoopback);
  }

  /**
   * Returns the peer addresses and the signalling servers. The database id, the topic and all
   * tokens are omitted, because they are secrets.
   */
  @Override
  public String toString() {
    return "Invite"
        + InviteRelays.withoutTokens(peers)
        + signals.stream().map(SignalAddress::withoutToken).toList();
  }

  /** Returns the {@link #link}, which includes the secrets of the invite. */
  @Override
  public String toJsonValue() {
    return link();
  }
}
