package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the wire format of gossip RPCs and messages, and its limits. */
class RpcTest {
  private static final SigningKey ALICE = Village.key(1);
  private static final PeerId ALICES_ID = new PeerId(ALICE.publicKey());

  // ---- RPCs

  @Property
  void anyRpc_comesBack(@ForAll long seed, @ForAll boolean hasShortIds) throws WireFault {
    Random random = new Random(seed);
    Rpc.Builder say = new Rpc.Builder();
    for (int i = random.nextInt(4); i > 0; i--) {
      say.subscriptions.add(new Rpc.Subscribed(random.nextBoolean(), topic(random)));
      say.messages.add(new byte[random.nextInt(300)]);
      say.have.add(new Rpc.Have(topic(random), List.of(id(random), id(random))));
      say.want.add(id(random));
      say.graft.add(topic(random));
      say.prune.add(new Rpc.Prune(topic(random), random.nextInt(100)));
    }
    say.hasShortIds = hasShortIds && !say.want.isEmpty();
    Rpc rpc = say.build();
    Rpc read = Rpc.decode(rpc.encode());
    assertThat(read.encode()).isEqualTo(rpc.encode());
    assertThat(read.hasShortIds()).isEqualTo(rpc.hasShortIds());
  }

  private static String topic(Random random) {
    return "hedge " + random.nextInt();
  }

  private static MessageId id(Random random) {
    return new MessageId(ALICES_ID, random.nextLong());
  }

  @Property(tries = 3_000)
  void anyBytes_areReadOrRefused(@ForAll @Size(max = 64) byte[] bytes) {
    try {
      assertThat(Rpc.decode(bytes).encode()).isNotNull();
      SignedMessage.decode(bytes);
      new RpcFrames().add(ByteBuffer.wrap(bytes));
    } catch (WireFault expected) {
      assertThat(expected.text()).isNotEmpty();
    }
  }

  /**
   * Corrupts a few bytes of a valid RPC, so that the decoder gets further than with random input.
   */
  @Property(tries = 3_000)
  void damagedRpc_isReadOrRefused(@ForAll long seed) {
    Random random = new Random(seed);
    Rpc.Builder say = new Rpc.Builder();
    say.subscriptions.add(new Rpc.Subscribed(true, "hedges"));
    say.messages.add(SignedMessage.sign(ALICE, 7, "hedges", new byte[9]).encode());
    say.have.add(new Rpc.Have("hedges", List.of(id(random))));
    say.prune.add(new Rpc.Prune("hedges", 7));
    byte[] bytes = say.build().encode();
    for (int i = 0; i < 3; i++) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    try {
      for (byte[] message : Rpc.decode(bytes).messages()) {
        SignedMessage.decode(message).ifPresent(read -> assertThat(read.encode()).isNotEmpty());
      }
    } catch (WireFault expected) {
      assertThat(expected.text()).isNotEmpty();
    }
  }

  @Test
  void entries_areTakenUpTo5000OfAKind() throws WireFault {
    Rpc.Builder say = new Rpc.Builder();
    List<MessageId> ids = new ArrayList<>();
    for (int i = 0; i < Rpc.ENTRIES_MAX; i++) {
      ids.add(new MessageId(ALICES_ID, i));
    }
    say.want.addAll(ids);
    say.have.add(new Rpc.Have("a", ids));
    ids.forEach(id -> say.subscriptions.add(new Rpc.Subscribed(true, "" + id.seqno())));
    ids.forEach(id -> say.messages.add(new byte[1]));
    ids.forEach(id -> say.graft.add("" + id.seqno()));
    ids.forEach(id -> say.prune.add(new Rpc.Prune("" + id.seqno(), 1)));
    byte[] most = say.build().encode();
    assertThat(Rpc.decode(most).encode()).isEqualTo(most);
    say.want.add(ids.get(0));
    say.have.add(new Rpc.Have("b", ids));
    say.subscriptions.add(new Rpc.Subscribed(true, "one more"));
    say.messages.add(new byte[1]);
    say.graft.add("one more");
    say.prune.add(new Rpc.Prune("one more", 1));
    assertThat(Rpc.decode(say.build().encode()).encode()).isEqualTo(most);
  }

  @Test
  void topics_haveUpTo1024Bytes() throws WireFault {
    Rpc.Builder say = new Rpc.Builder();
    say.graft.add("a".repeat(1_024));
    say.graft.add("a".repeat(1_025));
    assertThat(Rpc.decode(say.build().encode()).graft()).containsExactly("a".repeat(1_024));
  }

  @Property(tries = 100)
  void rpcAboveAMebibyte_isPassedOver(
      @ForAll @IntRange(min = 1, max = 400_000) int piece, @ForAll @IntRange(max = 2) int above)
      throws WireFault {
    Rpc.Builder say = new Rpc.Builder();
    say.graft.add("hedges");
    byte[] small = say.build().encode();
    byte[] large = new byte[RpcFrames.BYTES_MAX - 1 + above];
    int body = large.length - 4;
    System.arraycopy(
        new byte[] {0x7a, (byte) (body | 0x80), (byte) (body >> 7 | 0x80)}, 0, large, 0, 3);
    large[3] = (byte) (body >> 14);
    byte[] all = PeerIds.concat(Varint.prefixed(large), Varint.prefixed(small));
    RpcFrames frames = new RpcFrames();
    List<Rpc> read = new ArrayList<>();
    for (int from = 0; from < all.length; from += piece) {
      int to = Math.min(all.length, from + piece);
      read.addAll(frames.add(ByteBuffer.wrap(Arrays.copyOfRange(all, from, to))));
    }
    assertThat(read).hasSize(above == 2 ? 1 : 2);
    assertThat(read.get(read.size() - 1).graft()).containsExactly("hedges");
  }

  // ---- messages

  @Test
  void ids_inBothForms() throws WireFault {
    MessageId id = new MessageId(ALICES_ID, 0x0102_0304_0506_0708L);
    assertThat(id.encode(false)).hasSize(46).startsWith(ALICES_ID.multihash()).endsWith(7, 8);
    assertThat(id.encode(true)).hasSize(44).startsWith(PeerIds.encodeKey(ALICE.publicKey()));
    assertThat(MessageId.decode(id.encode(false))).contains(id);
    assertThat(MessageId.decode(id.encode(true))).contains(id);
    assertThat(MessageId.decode(new byte[46])).isEmpty();
    assertThat(MessageId.decode(new byte[20])).isEmpty();
  }

  /** Encodes a message from Alice, with fields that a test can vary before they are signed. */
  private static byte[] message(int data, int seqno, boolean isSigned, SigningKey named) {
    byte[] fields =
        Protobuf.write(
            out ->
                out.bytes(1, ALICES_ID.multihash())
                    .bytes(2, new byte[data])
                    .bytes(3, new byte[seqno])
                    .bytes(4, "hedges".getBytes(StandardCharsets.UTF_8)));
    byte[] signed = PeerIds.concat("libp2p-pubsub:".getBytes(StandardCharsets.UTF_8), fields);
    byte[] signature = isSigned ? ALICE.sign(signed).bytes() : new byte[64];
    return PeerIds.concat(
        fields,
        Protobuf.write(
            out -> out.bytes(5, signature).bytes(6, PeerIds.encodeKey(named.publicKey()))));
  }

  @Test
  void messageWithItsKey_isAuthentic_andLosesTheKeyOnTheWay() throws WireFault {
    SignedMessage read = SignedMessage.decode(message(9, 8, true, ALICE)).orElseThrow();
    assertThat(read.isAuthentic()).isTrue();
    assertThat(read.topic()).isEqualTo("hedges");
    SignedMessage again = SignedMessage.decode(read.encode()).orElseThrow();
    assertThat(again.isAuthentic()).isTrue();
    assertThat(again.id()).isEqualTo(read.id());
    assertThat(SignedMessage.decode(message(9, 8, false, ALICE)).orElseThrow().isAuthentic())
        .isFalse();
  }

  @Test
  void messageThatNobodyWouldPassOn_isAFault() {
    assertThatThrownBy(() -> SignedMessage.decode(message(9, 7, true, ALICE)))
        .hasMessage("gossip: a seqno of 7 bytes");
    assertThatThrownBy(() -> SignedMessage.decode(message(9, 8, true, Village.key(2))))
        .hasMessage("gossip: the key of a message is not the author's key");
    assertThatThrownBy(() -> SignedMessage.decode(new byte[0]))
        .hasMessage("gossip: a message without from");
  }

  /**
   * Other implementations may send longer messages and use other types of key. Neither is a fault.
   */
  @Test
  void messagesOfOthers_areOfNoUse_ifTooLongOrByAnotherKindOfKey() throws WireFault {
    int most = Broadcaster.MESSAGE_BYTES_MAX;
    assertThat(SignedMessage.decode(message(most, 8, true, ALICE))).isPresent();
    assertThat(SignedMessage.decode(message(most + 1, 8, true, ALICE))).isEmpty();
    byte[] byRsa =
        Protobuf.write(
            out ->
                out.bytes(1, PeerIds.concat(new byte[] {0x12, 0x20}, new byte[32]))
                    .bytes(3, new byte[8])
                    .bytes(5, new byte[256]));
    assertThat(SignedMessage.decode(byRsa)).isEmpty();
  }
}
