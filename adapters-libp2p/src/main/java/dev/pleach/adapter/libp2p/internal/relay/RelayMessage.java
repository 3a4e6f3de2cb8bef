package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.SingleMessageHandler;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A message of circuit relay v2.
 *
 * <p>A hop message, between a peer and its relay, is {1 type, 2 peer {1 id}, 3 reservation {1
 * expire, 2 addrs*, 3 voucher}, 4 limit {1 seconds, 2 bytes}, 5 status}. A stop message, from the
 * relay to the dialled peer, is {1 type, 2 peer, 3 limit, 4 status}.
 *
 * @param type one of the type constants; −1 if the field was absent
 * @param peer the peer to which the message refers, if that peer has an Ed25519 key
 * @param expires the expiry time of a reservation in Unix seconds; 0 if the field was absent
 * @param status {@link #OK} or an error code; 0 if the field was absent
 */
public record RelayMessage(int type, Optional<PeerId> peer, long expires, int status) {
  public static final String HOP = "/libp2p/circuit/relay/0.2.0/hop";
  static final String STOP = "/libp2p/circuit/relay/0.2.0/stop";

  static final int HOP_RESERVE = 0;
  static final int HOP_CONNECT = 1;
  static final int HOP_STATUS = 2;
  static final int STOP_CONNECT = 0;
  static final int STOP_STATUS = 1;

  static final int OK = 100;
  static final int RESERVATION_REFUSED = 200;
  static final int RESOURCE_LIMIT_EXCEEDED = 201;
  static final int PERMISSION_DENIED = 202;
  static final int CONNECTION_FAILED = 203;
  static final int NO_RESERVATION = 204;
  static final int MALFORMED_MESSAGE = 400;
  static final int UNEXPECTED_MESSAGE = 401;

  /**
   * The field of a reservation request that Pleach adds for a token. Other relays skip the field.
   */
  private static final int TOKEN_FIELD = 1_000;

  /**
   * The limits that a relay applies to one connection. A value of {@link #UNLIMITED} means
   * unlimited and is not encoded.
   *
   * @param seconds the maximum duration
   * @param bytes the maximum number of bytes in each direction
   */
  record CircuitLimits(long seconds, long bytes) {
    static final long UNLIMITED = Integer.MAX_VALUE;

    private void write(Protobuf.Writer message, int number) {
      byte[] limit =
          Protobuf.write(
              out -> {
                if (seconds < UNLIMITED) {
                  out.number(1, seconds);
                }
                if (bytes < UNLIMITED) {
                  out.number(2, bytes);
                }
              });
      if (limit.length > 0) {
        message.bytes(number, limit);
      }
    }
  }

  static byte[] reserve() {
    return Protobuf.write(out -> out.number(1, HOP_RESERVE));
  }

  static byte[] reserveWithToken(String token) {
    return Protobuf.write(
        out ->
            out.number(1, HOP_RESERVE).bytes(TOKEN_FIELD, token.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the token of a reservation request, or an empty array if the request has no token. */
  static byte[] decodeToken(byte[] message) throws WireFault {
    byte[][] token = {new byte[0]};
    Protobuf.read(
        message,
        (number, field) -> {
          if (number == TOKEN_FIELD) {
            token[0] = field.bytes("relay token", SingleMessageHandler.BYTES_MAX);
          }
          return number == TOKEN_FIELD;
        });
    return token[0];
  }

  static byte[] hopConnect(PeerId target) {
    return Protobuf.write(out -> out.number(1, HOP_CONNECT).bytes(2, peer(target)));
  }

  static byte[] hopStatus(int status) {
    return Protobuf.write(out -> out.number(1, HOP_STATUS).number(5, status));
  }

  static byte[] connected(CircuitLimits limits) {
    return Protobuf.write(
        out -> {
          out.number(1, HOP_STATUS);
          limits.write(out, 4);
          out.number(5, OK);
        });
  }

  static byte[] reserved(
      long expires, List<Multiaddr> relay, byte[] voucher, CircuitLimits limits) {
    byte[] reservation =
        Protobuf.write(
            out -> {
              out.number(1, expires);
              relay.forEach(address -> out.bytes(2, address.encode()));
              out.bytes(3, voucher);
            });
    return Protobuf.write(
        out -> {
          out.number(1, HOP_STATUS).bytes(3, reservation);
          limits.write(out, 4);
          out.number(5, OK);
        });
  }

  static byte[] stopConnect(PeerId dialler, CircuitLimits limits) {
    return Protobuf.write(
        out -> {
          out.number(1, STOP_CONNECT).bytes(2, peer(dialler));
          limits.write(out, 3);
        });
  }

  static byte[] stopStatus(int status) {
    return Protobuf.write(out -> out.number(1, STOP_STATUS).number(4, status));
  }

  private static byte[] peer(PeerId id) {
    return Protobuf.write(out -> out.bytes(1, id.multihash()));
  }

  /**
   * Returns the reservation voucher of the relay specification, with which a relay attests that a
   * peer is reachable through it. The value is a signed envelope: {1 key, 2 type, 3 payload {1
   * relay, 2 peer, 3 expires}, 5 signature}.
   */
  static byte[] voucher(SigningKey relay, PeerId peer, long expires) {
    byte[] type = {0x03, 0x02};
    byte[] payload =
        Protobuf.write(
            out ->
                out.bytes(1, new PeerId(relay.publicKey()).multihash())
                    .bytes(2, peer.multihash())
                    .number(3, expires));
    byte[] signed =
        PeerIds.concat(
            prefixed("libp2p-relay-rsvp".getBytes(StandardCharsets.UTF_8)),
            PeerIds.concat(prefixed(type), prefixed(payload)));
    return Protobuf.write(
        out ->
            out.bytes(1, PeerIds.encodeKey(relay.publicKey()))
                .bytes(2, type)
                .bytes(3, payload)
                .bytes(5, relay.sign(signed).bytes()));
  }

  private static byte[] prefixed(byte[] bytes) {
    return Varint.prefixed(bytes);
  }

  static RelayMessage decodeHop(byte[] message) throws WireFault {
    return decode(message, 3, 5);
  }

  static RelayMessage decodeStop(byte[] message) throws WireFault {
    return decode(message, 0, 4);
  }

  private static RelayMessage decode(byte[] message, int reservationField, int statusField)
      throws WireFault {
    long[] numbers = {-1, 0, 0};
    byte[][] id = {new byte[0]};
    Protobuf.read(
        message,
        (number, field) -> {
          if (number == 1) {
            numbers[0] = field.number("relay message type");
          } else if (number == 2) {
            Protobuf.read(
                field.bytes("relay peer", SingleMessageHandler.BYTES_MAX),
                (inner, value) -> {
                  if (inner == 1) {
                    id[0] = value.bytes("relay peer id", 64);
                  }
                  return inner == 1;
                });
          } else if (number == reservationField) {
            Protobuf.read(
                field.bytes("reservation", SingleMessageHandler.BYTES_MAX),
                (inner, value) -> {
                  if (inner == 1) {
                    numbers[1] = value.number("expiry");
                  }
                  return inner == 1;
                });
          } else if (number == statusField) {
            numbers[2] = field.number("relay status");
          } else {
            return false;
          }
          return true;
        });
    return new RelayMessage(
        (int) numbers[0], PeerIds.keyOf(id[0]).map(PeerId::new), numbers[1], (int) numbers[2]);
  }

  /** Returns a human-readable description of the status. */
  String describeStatus() {
    return switch (status) {
      case RESERVATION_REFUSED -> "the relay accepts no more reservations";
      case RESOURCE_LIMIT_EXCEEDED -> "the relay has too many connections";
      case PERMISSION_DENIED -> "the relay denies access: the relay token is missing or wrong";
      case CONNECTION_FAILED -> "the relay could not reach the peer";
      case NO_RESERVATION -> "the peer has no reservation at the relay";
      default -> "status " + status;
    };
  }
}
