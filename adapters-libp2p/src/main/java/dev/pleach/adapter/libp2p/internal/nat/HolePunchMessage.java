package dev.pleach.adapter.libp2p.internal.nat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.util.ArrayList;
import java.util.List;

/**
 * A message on a {@code /libp2p/dcutr} stream: {1 type, 2 addresses*}.
 *
 * @param type {@link #CONNECT} or {@link #SYNC}; −1 if the field was absent
 * @param addresses the addresses at which the sender may be reachable; addresses with unknown
 *     protocols are omitted
 */
record HolePunchMessage(int type, List<Multiaddr> addresses) {
  static final int CONNECT = 100;
  static final int SYNC = 300;

  byte[] encode() {
    return Protobuf.write(
        out -> {
          out.number(1, type);
          addresses.forEach(address -> out.bytes(2, address.encode()));
        });
  }

  static HolePunchMessage decode(byte[] message) throws WireFault {
    int[] type = {-1};
    List<Multiaddr> addresses = new ArrayList<>();
    Protobuf.read(
        message,
        (number, field) -> {
          if (number == 1) {
            type[0] = (int) field.number("hole punching message type");
          } else if (number == 2) {
            Multiaddr.tryDecode(field.bytes("address", Multiaddr.BYTES_MAX))
                .ifPresent(addresses::add);
          }
          return number == 1 || number == 2;
        });
    return new HolePunchMessage(type[0], List.copyOf(addresses));
  }
}
