package dev.pleach.adapter.libp2p.internal.identify;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The message in which a peer describes itself in {@code /ipfs/id/1.0.0}: {1 publicKey, 2
 * listenAddrs*, 3 protocols*, 4 observedAddr, 5 protocolVersion, 6 agentVersion}.
 *
 * <p>No field is verified except the key, which the reader compares with the key of the connection.
 * Addresses with unknown parts are dropped. An empty list or Optional means that the message omits
 * the field. In a push, it means that the field has not changed.
 *
 * @param publicKey the encoded PublicKey
 * @param listenAddresses the addresses on which the peer claims to listen
 * @param protocols the protocols that the peer claims to support
 * @param observed the address at which the peer observes the receiver
 * @param protocolVersion a free-form string
 * @param agentVersion a free-form string
 */
public record Identify(
    Optional<Value.ByteString> publicKey,
    List<Multiaddr> listenAddresses,
    List<String> protocols,
    Optional<Multiaddr> observed,
    Optional<String> protocolVersion,
    Optional<String> agentVersion) {

  public static final String ID = "/ipfs/id/1.0.0";
  public static final String PUSH_ID = "/ipfs/id/push/1.0.0";

  /** The maximum size of a single message. */
  static final int MESSAGE_BYTES_MAX = 8_192;

  /** The maximum number of messages on one stream that are read and merged. */
  static final int MESSAGES_MAX = 10;

  public static final int PROTOCOLS_MAX = 128;
  static final int PROTOCOL_BYTES_MAX = 256;
  public static final int ADDRESSES_MAX = 64;

  private static final int TEXT_BYTES_MAX = 256;
  private static final int KEY_BYTES_MAX = 2_048;

  public static final Identify EMPTY =
      new Identify(
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public byte[] encode() {
    return Protobuf.write(
        out -> {
          publicKey.ifPresent(key -> out.bytes(1, key.bytes()));
          listenAddresses.forEach(address -> out.bytes(2, address.encode()));
          protocols.forEach(id -> out.bytes(3, utf8(id)));
          observed.ifPresent(address -> out.bytes(4, address.encode()));
          protocolVersion.ifPresent(text -> out.bytes(5, utf8(text)));
          agentVersion.ifPresent(text -> out.bytes(6, utf8(text)));
        });
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static Identify decode(byte[] message) throws WireFault {
    Reader reader = new Reader();
    Protobuf.read(message, reader);
    return reader.finish();
  }

  /**
   * Merges a later message into this one. Fields that are present in the later message replace the
   * fields of this message, and lists are concatenated.
   */
  public Identify merge(Identify later) throws WireFault {
    return new Identify(
        later.publicKey.or(() -> publicKey),
        join(listenAddresses, later.listenAddresses, ADDRESSES_MAX, "identify addresses"),
        join(protocols, later.protocols, PROTOCOLS_MAX, "identify protocols"),
        later.observed.or(() -> observed),
        later.protocolVersion.or(() -> protocolVersion),
        later.agentVersion.or(() -> agentVersion));
  }

  /**
   * Returns this information as updated by a push. Fields that are present in the push replace the
   * current values, and lists are replaced entirely.
   */
  public Identify withPush(Identify push) {
    return new Identify(
        publicKey,
        push.listenAddresses.isEmpty() ? listenAddresses : push.listenAddresses,
        push.protocols.isEmpty() ? protocols : push.protocols,
        push.observed.or(() -> observed),
        push.protocolVersion.or(() -> protocolVersion),
        push.agentVersion.or(() -> agentVersion));
  }

  private static <T> List<T> join(List<T> first, List<T> second, int max, String description)
      throws WireFault {
    if (first.size() + second.size() > max) {
      throw WireFault.tooMany(description, max);
    }
    List<T> joined = new ArrayList<>(first);
    joined.addAll(second);
    return List.copyOf(joined);
  }

  /** Collects the fields of one message. */
  private static final class Reader implements Protobuf.FieldReader {
    private final List<Multiaddr> addresses = new ArrayList<>();
    private final List<String> protocols = new ArrayList<>();
    private int addressesSeen;
    private Optional<Value.ByteString> publicKey = Optional.empty();
    private Optional<Multiaddr> observed = Optional.empty();
    private Optional<String> protocolVersion = Optional.empty();
    private Optional<String> agentVersion = Optional.empty();

    @Override
    public boolean read(int number, Protobuf.Field field) throws WireFault {
      switch (number) {
        case 1 ->
            publicKey =
                Optional.of(
                    (Value.ByteString) Value.of(field.bytes("identify key", KEY_BYTES_MAX)));
        case 2 -> addAddress(field.bytes("identify address", Multiaddr.BYTES_MAX));
        case 3 -> addProtocol(field.bytes("identify protocol", PROTOCOL_BYTES_MAX));
        case 4 ->
            observed = Multiaddr.tryDecode(field.bytes("observed address", Multiaddr.BYTES_MAX));
        case 5 -> protocolVersion = text(field.bytes("protocol version", TEXT_BYTES_MAX));
        case 6 -> agentVersion = text(field.bytes("agent version", TEXT_BYTES_MAX));
        default -> {
          return false;
        }
      }
      return true;
    }

    private void addAddress(byte[] bytes) throws WireFault {
      if (++addressesSeen > ADDRESSES_MAX) {
        throw WireFault.tooMany("identify addresses", ADDRESSES_MAX);
      }
      Multiaddr.tryDecode(bytes).ifPresent(addresses::add);
    }

    private void addProtocol(byte[] bytes) throws WireFault {
      if (protocols.size() == PROTOCOLS_MAX) {
        throw WireFault.tooMany("identify protocols", PROTOCOLS_MAX);
      }
      protocols.add(new String(bytes, StandardCharsets.UTF_8));
    }

    private static Optional<String> text(byte[] bytes) {
      return Optional.of(new String(bytes, StandardCharsets.UTF_8));
    }

    Identify finish() {
      return new Identify(
          publicKey,
          List.copyOf(addresses),
          List.copyOf(protocols),
          observed,
          protocolVersion,
          agentVersion);
    }
  }
}
