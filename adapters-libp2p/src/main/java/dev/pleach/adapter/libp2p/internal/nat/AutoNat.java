package dev.pleach.adapter.libp2p.internal.nat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.SingleMessageHandler;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.internal.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements both ends of {@code /libp2p/autonat/1.0.0}, with which a node asks a peer to dial it
 * back. The message fields are {1 type, 2 dial {1 peer {1 id, 2 addresses*}}, 3 answer {1 status, 2
 * text, 3 address}}.
 */
public final class AutoNat {
  public static final String ID = "/libp2p/autonat/1.0.0";

  private static final int DIAL = 0;
  private static final int DIAL_RESPONSE = 1;
  private static final int OK = 0;

  /** The status for a peer that was dialled but not reached. */
  public static final int DIAL_ERROR = 100;

  /** The status for a request that contained no address that the server is willing to dial. */
  public static final int DIAL_REFUSED = 101;

  private static final String DESCRIPTION = "AutoNAT message";

  private AutoNat() {}

  static byte[] request(PeerId self, List<Multiaddr> addresses) {
    byte[] peer =
        Protobuf.write(
            out -> {
              out.bytes(1, self.multihash());
              addresses.forEach(address -> out.bytes(2, address.encode()));
            });
    byte[] dial = Protobuf.write(out -> out.bytes(1, peer));
    return Protobuf.write(out -> out.number(1, DIAL).bytes(2, dial));
  }

  static List<Multiaddr> decodeRequest(byte[] message) throws WireFault {
    List<Multiaddr> addresses = new ArrayList<>();
    forEachField(
        message,
        2,
        dial ->
            forEachField(
                dial,
                1,
                peer ->
                    forEachField(
                        peer,
                        2,
                        address -> Multiaddr.tryDecode(address).ifPresent(addresses::add))));
    return addresses;
  }

  private interface Reader {
    void read(byte[] bytes) throws WireFault;
  }

  /** Passes the bytes of each occurrence of one field to the reader. */
  private static void forEachField(byte[] message, int wanted, Reader reader) throws WireFault {
    Protobuf.read(
        message,
        (number, field) -> {
          if (number == wanted) {
            reader.read(field.bytes(DESCRIPTION, SingleMessageHandler.BYTES_MAX));
          }
          return number == wanted;
        });
  }

  /**
   * The result of a dial-back request.
   *
   * @param status the status code; {@link #DIAL_ERROR} or another error code if there is no address
   * @param reached the address at which the peer was reached
   */
  public record Response(int status, Optional<Multiaddr> reached) {
    /** Returns the response for a peer that was reached at the given address. */
    public static Response reached(Multiaddr address) {
      return new Response(OK, Optional.of(address));
    }

    byte[] encode() {
      byte[] answer =
          Protobuf.write(
              out -> {
                out.number(1, status);
                reached.ifPresent(address -> out.bytes(3, address.encode()));
              });
      return Protobuf.write(out -> out.number(1, DIAL_RESPONSE).bytes(3, answer));
    }

    static Response decode(byte[] message) throws WireFault {
      int[] status = {DIAL_ERROR};
      List<Multiaddr> reached = new ArrayList<>();
      forEachField(
          message,
          3,
          answer ->
              Protobuf.read(
                  answer,
                  (number, field) -> {
                    if (number == 1) {
                      status[0] = (int) field.number("AutoNAT status");
                    } else if (number == 3) {
                      Multiaddr.tryDecode(field.bytes(DESCRIPTION, Multiaddr.BYTES_MAX))
                          .ifPresent(reached::add);
                    }
                    return number == 1 || number == 3;
                  }));
      return new Response(
          status[0], status[0] == OK ? reached.stream().findFirst() : Optional.empty());
    }
  }

  /** Asks the peer whether this node can be dialled at one of the given addresses. */
  public static final class Client extends SingleMessageHandler {
    private final PeerId self;
    private final List<Multiaddr> addresses;
    private final Consumer<Multiaddr> reached;

    /**
     * Creates the handler.
     *
     * @param reached receives the address at which this node was reached, if there is one
     */
    public Client(
        MuxedStream stream, PeerId self, List<Multiaddr> addresses, Consumer<Multiaddr> reached) {
      super(stream, DESCRIPTION);
      this.self = self;
      this.addresses = addresses;
      this.reached = reached;
    }

    @Override
    public void opened() {
      send(request(self, addresses));
    }

    @Override
    protected void onMessage(byte[] message) throws WireFault {
      stream.closeWrite();
      Response.decode(message).reached().filter(addresses::contains).ifPresent(reached);
    }
  }

  /** Dials the requesting peer back and sends the result. */
  public static final class Server extends SingleMessageHandler {
    private final Link link;
    private final Function<List<Multiaddr>, CompletableFuture<Response>> dialBack;

    public Server(
        MuxedStream stream,
        Link link,
        Function<List<Multiaddr>, CompletableFuture<Response>> dialBack) {
      super(stream, DESCRIPTION);
      this.link = link;
      this.dialBack = dialBack;
    }

    @Override
    protected void onMessage(byte[] message) throws WireFault {
      Stages.ignore(
          dialBack
              .apply(decodeRequest(message))
              .thenAccept(response -> link.execute(() -> respond(response))));
    }

    private void respond(Response response) {
      send(response.encode());
      stream.closeWrite();
    }
  }
}
