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
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the wire format of gossip RPCs and messages, and its limits. */
class RpcTest {
  private static final SigningKey ALICE = GossipNetwork.key(1);
  private static final PeerId ALICES_ID = new PeerId(ALICE.publicKey());

  // ---- RPCs

  @Property
  void rpc_roundTripsThroughEncoding(@ForAll long seed, @ForAll boolean hasShortIds)
      throws WireFault {
    Random random = new Random(seed);
    Rpc.Builder builder = new Rpc.Builder();
    for (int i = random.nextInt(4); i > 0; i--) {
      builder.subscriptions.add(new Rpc.SubscriptionChange(random.nextBoolean(), topic(random)));
      builder.messages.add(new byte[random.nextInt(300)]);
      builder.have.add(new Rpc.Have(topic(random), List.of(id(random), id(random))));
      builder.want.add(id(random));
      builder.graft.add(topic(random));
      builder.prune.add(new Rpc.Prune(topic(random), random.nextInt(100)));
    }
    builder.hasShortIds = hasShortIds && !builder.want.isEmpty();
    Rpc rpc = builder.build();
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
  void decode_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll @Size(max = 64) byte[] bytes) {
    try {
      assertThat(Rpc.decode(bytes).encode()).isNotNull();
      SignedMessage.decode(bytes);
      new RpcFrameDecoder().add(ByteBuffer.wrap(bytes));
    } catch (WireFault expected) {
      assertThat(expected.text()).isNotEmpty();
    }
  }

  /**
   * Corrupts a few bytes of a valid RPC, so that the decoder gets further than with random input.
   */
  @Property(tries = 3_000)
  void decode_corruptedRpc_succeedsOrThrowsWireFault(@ForAll long seed) {
    Random random = new Random(seed);
    Rpc.Builder builder = new Rpc.Builder();
    builder.subscriptions.add(new Rpc.SubscriptionChange(true, "hedges"));
    builder.messages.add(SignedMessage.sign(ALICE, 7, "hedges", new byte[9]).encode());
    builder.have.add(new Rpc.Have("hedges", List.of(id(random))));
    builder.prune.add(new Rpc.Prune("hedges", 7));
    byte[] bytes = builder.build().encode();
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
  void decode_moreThan5000EntriesOfAKind_skipsTheRest() throws WireFault {
    Rpc.Builder builder = new Rpc.Builder();
    List<MessageId> ids = new ArrayList<>();
    for (int i = 0; i < Rpc.ENTRIES_MAX; i++) {
      ids.add(new MessageId(ALICES_ID, i));
    }
    builder.want.addAll(ids);
    builder.have.add(new Rpc.Have("a", ids));
    ids.forEach(id -> builder.subscriptions.add(new Rpc.SubscriptionChange(true, "" + id.seqno())));
    ids.forEach(id -> builder.messages.add(new byte[1]));
    ids.forEach(id -> builder.graft.add("" + id.seqno()));
    ids.forEach(id -> builder.prune.add(new Rpc.Prune("" + id.seqno(), 1)));
    byte[] atLimit = builder.build().encode();
    assertThat(Rpc.decode(atLimit).encode()).isEqualTo(atLimit);
    builder.want.add(ids.get(0));
    builder.have.add(new Rpc.Have("b", ids));
    builder.subscriptions.add(new Rpc.SubscriptionChange(true, "one more"));
    builder.messages.add(new byte[1]);
    builder.graft.add("one more");
    builder.prune.add(new Rpc.Prune("one more", 1));
    assertThat(Rpc.decode(builder.build().encode()).encode()).isEqualTo(atLimit);
  }

  @Test
  void decode_topicAbove1024Bytes_isSkipped() throws WireFault {
    Rpc.Builder builder = new Rpc.Builder();
    builder.graft.add("a".repeat(1_024));
    builder.graft.add("a".repeat(1_025));
    assertThat(Rpc.decode(builder.build().encode()).graft()).containsExactly("a".repeat(1_024));
  }

  @Property(tries = 100)
  @Tag("long")
  void frameDecoder_rpcAboveOneMebibyte_isSkipped(
      @ForAll @IntRange(min = 1, max = 400_000) int fragmentSize,
      @ForAll @IntRange(max = 2) int above)
      throws WireFault {
    Rpc.Builder builder = new Rpc.Builder();
    builder.graft.add("hedges");
    byte[] small = builder.build().encode();
    byte[] large = new byte[RpcFrameDecoder.BYTES_MAX - 1 + above];
    int body = large.length - 4;
    System.arraycopy(
        new byte[] {0x7a, (byte) (body | 0x80), (byte) (body >> 7 | 0x80)}, 0, large, 0, 3);
    large[3] = (byte) (body >> 14);
    byte[] all = PeerIds.concat(Varint.prefixed(large), Varint.prefixed(small));
    RpcFrameDecoder frames = new RpcFrameDecoder();
    List<Rpc> read = new ArrayList<>();
    for (int from = 0; from < all.length; from += fragmentSize) {
      int to = Math.min(all.length, from + fragmentSize);
      read.addAll(frames.add(ByteBuffer.wrap(Arrays.copyOfRange(all, from, to))));
    }
    assertThat(read).hasSize(above == 2 ? 1 : 2);
    assertThat(read.get(read.size() - 1).graft()).containsExactly("hedges");
  }

  // ---- messages

  @Test
  void messageId_fullAndShortForm_roundTrip() throws WireFault {
    MessageId id = new MessageId(ALICES_ID, 0x0102_0304_0506_0708L);
    assertThat(id.encode(false)).hasSize(46).startsWith(ALICES_ID.multihash()).endsWith(7, 8);
    assertThat(id.encode(true)).hasSize(44).startsWith(PeerIds.encodeKey(ALICE.publicKey()));
    assertThat(MessageId.decode(id.encode(false))).contains(id);
    assertThat(MessageId.decode(id.encode(true))).contains(id);
    assertThat(MessageId.decode(new byte[46])).isEmpty();
    assertThat(MessageId.decode(new byte[20])).isEmpty();
  }

  /** Encodes a message from Alice, with fields that a test can vary before they are signed. */
  private static byte[] message(int data, int seqno, boolean isSigned, SigningKey includedKey) {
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
            out -> out.bytes(5, signature).bytes(6, PeerIds.encodeKey(includedKey.publicKey()))));
  }

  @Test
  void messageWithKey_isAuthentic_alsoAfterReencodingWithoutKey() throws WireFault {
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
  void decode_invalidMessage_throwsWireFault() {
    assertThatThrownBy(() -> SignedMessage.decode(message(9, 7, true, ALICE)))
        .hasMessage("gossip: a seqno of 7 bytes");
    assertThatThrownBy(() -> SignedMessage.decode(message(9, 8, true, GossipNetwork.key(2))))
        .hasMessage("gossip: the key of a message is not the author's key");
    assertThatThrownBy(() -> SignedMessage.decode(new byte[0]))
        .hasMessage("gossip: a message without from");
  }

  /**
   * Other implementations may send longer messages and use other types of key. Neither is a fault.
   */
  @Test
  void decode_oversizedMessageOrOtherKeyType_returnsEmpty() throws WireFault {
    int atLimit = Broadcaster.MESSAGE_BYTES_MAX;
    assertThat(SignedMessage.decode(message(atLimit, 8, true, ALICE))).isPresent();
    assertThat(SignedMessage.decode(message(atLimit + 1, 8, true, ALICE))).isEmpty();
    byte[] byRsa =
        Protobuf.write(
            out ->
                out.bytes(1, PeerIds.concat(new byte[] {0x12, 0x20}, new byte[32]))
                    .bytes(3, new byte[8])
                    .bytes(5, new byte[256]));
    assertThat(SignedMessage.decode(byRsa)).isEmpty();
  }
}
