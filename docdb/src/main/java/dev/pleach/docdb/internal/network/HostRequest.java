package dev.pleach.docdb.internal.network;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.Waiter;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.Requests;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A request that asks a node to host a database. The request is a DAG-CBOR list of {@code "host"},
 * the token, and an invite link. If the node refuses, the response is a list that contains only the
 * reason. Otherwise, the response is a list of the user's name, number of databases, bytes used,
 * byte limit, whether the user's quota is exhausted, whether the node is still fetching attachments
 * of the database, and the user's maximum number of databases.
 */
public record HostRequest(String token, Invite invite) {
  private static final Value KIND = Value.of("host");
  private static final int TOKEN_BYTES_MAX = 700;
  private static final int RESPONSE_FIELDS = 7;
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Sends a request to the node at an address, adds a replicator that keeps the node up to date
   * from then on, and waits until the node has stored the database.
   */
  public static CompletionStage<HostedUser> send(
      Replica replica,
      EngineInvoker executor,
      Waiter waiter,
      Database database,
      PeerAddress node,
      String token,
      Duration timeout) {
    requireValidLength(token);
    ScopeId common = JoinedDatabase.commonScopeOf(database.id());
    executor.await(() -> replica.internal().syncStates().setHostingRequested(common, true));
    DatabaseHosts hosts = new DatabaseHosts(replica, database.id());
    return connect(replica, waiter, node)
        .thenCompose(
            peer -> {
              byte[] request = new HostRequest(token, invite(database, peer)).encode();
              Supplier<CompletionStage<Response>> ask =
                  () ->
                      waiter
                          .waitFor(replica.internal().requests().ask(peer, request, timeout))
                          .thenApply(
                              response ->
                                  decodeResponse(
                                      node.toString(),
                                      response.orElseThrow(
                                          () -> noResponse(node.toString(), timeout))));
              return ask.get()
                  .thenCompose(
                      accepted -> {
                        executor.await(
                            () ->
                                replica.internal().syncStates().addReplicator(node, common, false));
                        executor.await(() -> hosts.add(peer, node));
                        return new HostUpload(
                                replica, executor, waiter, peer, database.id(), ask, timeout)
                            .start(database.scopes(), accepted.user());
                      });
            })
        .thenApply(
            usage -> {
              if (!usage.isFull()) {
                executor.await(hosts::replaceSelf);
              }
              return usage;
            });
  }

  /** Dials a node, and fails with {@link NotHostedException} if one side must upgrade first. */
  static CompletionStage<PeerId> connect(Replica replica, Waiter waiter, PeerAddress node) {
    return waiter
        .waitFor(replica.connect(node))
        .thenCompose(
            peer ->
                waiter
                    .waitFor(findIncompatibility(replica, peer))
                    .thenApply(
                        reason -> {
                          if (reason.isPresent()) {
                            throw ApiBridge.newNotHostedException(
                                "cannot use " + node + ", because " + reason.get());
                          }
                          return peer;
                        }));
  }

  static CompletionStage<Optional<String>> findIncompatibility(Replica replica, PeerId peer) {
    return replica.internal().requests().findIncompatibility(peer, HANDSHAKE_TIMEOUT);
  }

  static void requireValidLength(String token) {
    int length = token.getBytes(StandardCharsets.UTF_8).length;
    if (length > TOKEN_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a token has at most " + TOKEN_BYTES_MAX + " bytes, got " + length);
    }
  }

  static NotHostedException noResponse(String node, Duration timeout) {
    return ApiBridge.newNotHostedException(
        node
            + " did not respond within "
            + timeout.toSeconds()
            + " s: the node does not host databases (--host-for), or the connection was closed");
  }

  /**
   * Returns the invite to send. For a private database, the invite makes the node a relay, unless
   * the node is already a member.
   */
  static Invite invite(Database database, PeerId node) {
    Invite withoutSecret = new Invite(database.id(), List.of());
    boolean needsNoSecret =
        !database.isPrivate()
            || database.members().list().stream()
                .filter(member -> member.role().isPresent())
                .flatMap(member -> member.devices().stream())
                .anyMatch(device -> device.peer().equals(node) && !device.isOut());
    if (needsNoSecret) {
      return withoutSecret;
    }
    Members members = database.members();
    InviteTerms terms = InviteTerms.of(Role.RELAY).withName("host");
    boolean isRelay = members.self().flatMap(Member::role).equals(Optional.of(Role.RELAY));
    Invite invite = isRelay ? members.inviteOwnDevice(terms.expires()) : members.invite(terms);
    return withoutSecret.withSecret(invite.secret().orElseThrow());
  }

  byte[] encode() {
    return DagCbor.encode(Value.of(List.of(KIND, Value.of(token), Value.of(invite.link()))));
  }

  /**
   * Decodes a request from an untrusted peer. Returns empty if the bytes are not a valid request.
   */
  static Optional<HostRequest> decode(byte[] bytes) {
    List<Value> items = decodeList(bytes);
    try {
      return items.size() >= 3
              && items.get(0).equals(KIND)
              && items.get(1) instanceof Value.Text token
              && items.get(2) instanceof Value.Text link
          ? Optional.of(new HostRequest(token.value(), Invite.parse(link.value())))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static List<Value> decodeList(byte[] bytes) {
    return DagCbor.decode(bytes, Requests.BYTES_MAX).value().orElse(Value.NULL)
            instanceof Value.ListValue list
        ? list.values()
        : List.of();
  }

  static byte[] encodeRefusal(String reason) {
    return DagCbor.encode(Value.of(List.of(Value.of(reason))));
  }

  static byte[] encodeResponse(HostedUser user, boolean isFetching, int databasesMax) {
    return DagCbor.encode(
        Value.of(
            List.of(
                Value.of(user.name()),
                Value.of(user.databases()),
                Value.of(user.bytes()),
                Value.of(user.bytesMax()),
                Value.of(user.isFull()),
                Value.of(isFetching),
                Value.of(databasesMax))));
  }

  /** The response of a node that has accepted the database. */
  record Response(HostedUser user, boolean isFetchingAttachments, int databasesMax) {}

  static Response decodeResponse(String node, byte[] response) {
    List<Value> items = decodeList(response);
    String text =
        !items.isEmpty() && items.get(0) instanceof Value.Text first ? first.value() : "?";
    if (items.size() >= RESPONSE_FIELDS
        && items.get(1) instanceof Value.Int databases
        && items.get(2) instanceof Value.Int bytes
        && items.get(3) instanceof Value.Int bytesMax
        && items.get(4) instanceof Value.Bool isFull
        && items.get(5) instanceof Value.Bool isFetching
        && items.get(6) instanceof Value.Int databasesMax) {
      HostedUser user =
          new HostedUser(
              text,
              (int) databases.big().longValue(),
              bytes.big().longValue(),
              bytesMax.big().longValue(),
              isFull.value());
      return new Response(user, isFetching.value(), databasesMax.big().intValue());
    }
    throw ApiBridge.newNotHostedException(node + " refuses: " + text.replaceAll("\\p{Cntrl}", " "));
  }

  /** Returns a constant string, so that the token is never revealed. */
  @Override
  public String toString() {
    return "HostRequest";
  }
}
