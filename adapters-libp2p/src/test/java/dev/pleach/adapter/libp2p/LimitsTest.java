package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.host.LinkTable;
import dev.pleach.adapter.libp2p.internal.host.PendingLinks;
import dev.pleach.adapter.libp2p.internal.host.SyncStream;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.noise.NoisePayload;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limits of the smaller components, at each limit n and at n + 1. */
@Tag("integration")
@net.jqwik.api.Tag("integration")
class LimitsTest {
  // ---- connections

  @Test
  void pendingLinks_aboveLimit_evictsOldest() {
    PendingLinks<String> pending = new PendingLinks<>(2);
    assertThat(pending.add("one")).isEmpty();
    assertThat(pending.add("two")).isEmpty();
    assertThat(pending.add("three")).contains("one");
    pending.remove("one");
    assertThat(pending.size()).isEqualTo(2);
    pending.remove("two");
    assertThat(pending.add("four")).isEmpty();
    assertThat(pending.add("five")).contains("three");
  }

  @Test
  void linkTable_full_rejectsOnlyInboundConnections() throws WireFault {
    LinkTable<String> table = new LinkTable<>(peer(0), 2, 10);
    table.admit(peer(1), "one", true, false, 0);
    table.admit(peer(2), "two", true, false, 0);
    assertThat(table.admit(peer(3), "three", false, false, 0).isAccepted()).isFalse();
    assertThat(table.admit(peer(4), "ours", true, false, 0).isAccepted()).isTrue();
    table.remove(peer(4), "ours");
    table.remove(peer(1), "another");
    assertThat(table.get(peer(1))).contains("one");
    table.remove(peer(1), "one");
    table.admit(peer(3), "three", false, false, 0);
    assertThat(table.get(peer(3))).contains("three");
  }

  /**
   * In every order of arrival, both sides retain the connection whose dialer has the smaller peer
   * id.
   */
  @Property(tries = 50)
  void simultaneousDials_bothSidesChooseSameConnection(
      @ForAll @IntRange(max = 9) int a, @ForAll @IntRange(min = 10, max = 19) int b)
      throws WireFault {
    for (boolean[] firstIsDialledByA :
        new boolean[][] {{true, true}, {true, false}, {false, true}, {false, false}}) {
      LinkTable<String> atA = new LinkTable<>(peer(a), 9, 10);
      LinkTable<String> atB = new LinkTable<>(peer(b), 9, 10);
      for (boolean second : new boolean[] {false, true}) {
        boolean dialledByA = firstIsDialledByA[0] != second;
        atA.admit(peer(b), dialledByA ? "by a" : "by b", dialledByA, false, 0);
        dialledByA = firstIsDialledByA[1] != second;
        atB.admit(peer(a), dialledByA ? "by a" : "by b", !dialledByA, false, 0);
      }
      String expected = peer(a).compareTo(peer(b)) < 0 ? "by a" : "by b";
      assertThat(atA.get(peer(b))).contains(expected);
      assertThat(atB.get(peer(a))).contains(expected);
    }
  }

  @Test
  void linkTable_directAndRelayed_prefersDirect() throws WireFault {
    for (boolean weDialled : new boolean[] {true, false}) {
      LinkTable<String> table = new LinkTable<>(peer(0), 9, 10);
      table.admit(peer(1), "relayed", weDialled, true, 0);
      assertThat(table.admit(peer(1), "direct", !weDialled, false, 0))
          .isEqualTo(new LinkTable.Admission<>(true, Optional.of("relayed")));
      assertThat(table.admit(peer(1), "relayed again", weDialled, true, 0))
          .isEqualTo(new LinkTable.Admission<>(false, Optional.of("direct")));
    }
  }

  /**
   * A peer would not dial again if it still had the older connection, whether that is direct or
   * relayed.
   */
  @Test
  void linkTable_peerDialsAgainLater_replacesOlderConnection() throws WireFault {
    for (boolean weDialled : new boolean[] {true, false}) {
      LinkTable<String> table = new LinkTable<>(peer(0), 9, 10);
      table.admit(peer(1), "direct", weDialled, false, 0);
      assertThat(table.admit(peer(1), "relayed", false, true, 10).isAccepted()).isFalse();
      assertThat(table.admit(peer(1), "relayed", false, true, 11))
          .isEqualTo(new LinkTable.Admission<>(true, Optional.of("direct")));
    }
  }

  @Test
  void linkTable_sameDialerTwice_prefersNewInboundAndOldOutbound() throws WireFault {
    LinkTable<String> table = new LinkTable<>(peer(0), 9, 10);
    table.admit(peer(1), "old", false, false, 0);
    assertThat(table.admit(peer(1), "new", false, false, 0))
        .isEqualTo(new LinkTable.Admission<>(true, Optional.of("old")));
    table.admit(peer(2), "old", true, false, 0);
    assertThat(table.admit(peer(2), "new", true, false, 0))
        .isEqualTo(new LinkTable.Admission<>(false, Optional.of("old")));
  }

  private static PeerId peer(int seed) {
    byte[] bytes = new byte[32];
    new Random(seed).nextBytes(bytes);
    return new PeerId(SigningKey.ofSeed(bytes).publicKey());
  }

  // ---- options

  @Test
  void options_invalidValues_areRejected() {
    Libp2pOptions options = Libp2pOptions.defaults();
    assertThat(options.limit(Limit.SET_UP_MILLIS_MAX)).isEqualTo(10_000);
    assertThat(options.withLimit(Limit.SET_UP_MILLIS_MAX, 5).limit(Limit.SET_UP_MILLIS_MAX))
        .isEqualTo(5);
    assertThatThrownBy(() -> options.withLimit(Limit.SET_UP_MILLIS_MAX, 0))
        .hasMessage("SET_UP_MILLIS_MAX must be positive, got 0");
    assertThat(options.withAgentVersion("a".repeat(128)).agentVersion()).hasSize(128);
    assertThatThrownBy(() -> options.withAgentVersion("a".repeat(129)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(options.withListen(new PeerAddress("/x")).listen()).hasSize(1);
  }

  // ---- identify

  @Test
  void identify_listsAboveLimit_areRejected() throws WireFault {
    Consumer<Protobuf.Writer> atLimit =
        out -> {
          for (int i = 0; i < Identify.ADDRESSES_MAX; i++) {
            out.bytes(2, new byte[] {4, 1, 2, 3, 4});
          }
          for (int i = 0; i < Identify.PROTOCOLS_MAX; i++) {
            out.bytes(3, "/a".getBytes(StandardCharsets.UTF_8));
          }
          out.bytes(3 + 100, new byte[9]); // An unknown field, which is skipped.
        };
    Identify read = Identify.decode(Protobuf.write(atLimit));
    assertThat(read.listenAddresses()).hasSize(64);
    assertThat(read.protocols()).hasSize(128);
    assertThatThrownBy(
            () ->
                Identify.decode(Protobuf.write(atLimit.andThen(out -> out.bytes(2, new byte[5])))))
        .hasMessage("more than 64 identify addresses");
    assertThatThrownBy(
            () ->
                Identify.decode(Protobuf.write(atLimit.andThen(out -> out.bytes(3, new byte[5])))))
        .hasMessage("more than 128 identify protocols");
    assertThatThrownBy(() -> read.merge(read)).hasMessage("more than 64 identify addresses");
  }

  @Test
  void identify_oversizedFields_areRejected() throws WireFault {
    Identify.decode(Protobuf.write(out -> out.bytes(3, new byte[256])));
    assertThatThrownBy(() -> Identify.decode(Protobuf.write(out -> out.bytes(3, new byte[257]))))
        .hasMessageContaining("limit of 256");
    assertThatThrownBy(() -> Identify.decode(Protobuf.write(out -> out.bytes(2, new byte[513]))))
        .hasMessageContaining("limit of 512");
  }

  @Test
  void identify_unknownAddressProtocol_dropsOnlyThatAddress() throws WireFault {
    Identify read =
        Identify.decode(
            Protobuf.write(
                out -> out.bytes(2, new byte[] {99, 1}).bytes(2, new byte[] {4, 1, 2, 3, 4})));
    assertThat(read.listenAddresses()).containsExactly(Multiaddr.parse("/ip4/1.2.3.4"));
  }

  @Test
  void protobufGroups_areRefused() {
    assertThatThrownBy(() -> Identify.decode(new byte[] {0x0b, 0x0c})).hasMessage("protobuf group");
  }

  @Property(tries = 3_000)
  void decode_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll @Size(max = 64) byte[] bytes) {
    try {
      assertThat(Identify.decode(bytes).encode()).isNotNull();
      assertThat(NoisePayload.decode(bytes).muxers()).isNotNull();
    } catch (WireFault expected) {
      assertThat(expected.text()).isNotEmpty();
    }
  }

  @Test
  void identifyPush_replacesOnlyPresentFields() throws WireFault {
    Identify known =
        new Identify(
            Optional.empty(),
            List.of(Multiaddr.parse("/ip4/1.2.3.4/tcp/1")),
            List.of("/a"),
            Optional.empty(),
            Optional.of("1"),
            Optional.of("agent"));
    Identify push =
        Identify.decode(Protobuf.write(out -> out.bytes(3, "/b".getBytes(StandardCharsets.UTF_8))));
    Identify changed = known.withPush(push);
    assertThat(changed.protocols()).containsExactly("/b");
    assertThat(changed.listenAddresses()).isEqualTo(known.listenAddresses());
    assertThat(changed.agentVersion()).contains("agent");
  }

  // ---- frames

  @Test
  void syncFrame_above65536BytesWithPrefix_isRejected() throws WireFault {
    VarintMessageDecoder frames = new VarintMessageDecoder("frame", SyncStream.FRAME_BYTES_MAX);
    frames.add(ByteBuffer.wrap(Varint.prefixed(new byte[SyncStream.BODY_BYTES_MAX])));
    assertThat(frames.next().orElseThrow()).hasSize(65_533);
    frames.add(ByteBuffer.wrap(Varint.prefixed(new byte[65_534]), 0, 3));
    assertThatThrownBy(frames::next).hasMessage("frame size 65537 is above the limit of 65536");
  }

  @Property
  void messageDecoder_anyFragmentation_returnsIntactMessages(
      @ForAll List<@Size(max = 300) byte[]> messages,
      @ForAll @IntRange(min = 1, max = 50) int fragmentSize)
      throws WireFault {
    byte[] all = new byte[0];
    for (byte[] message : messages) {
      all = PeerIds.concat(all, Varint.prefixed(message));
    }
    VarintMessageDecoder reader = new VarintMessageDecoder("message", 400);
    List<byte[]> read = new ArrayList<>();
    for (int from = 0; from < all.length; from += fragmentSize) {
      reader.add(ByteBuffer.wrap(all, from, Math.min(fragmentSize, all.length - from)));
      for (Optional<byte[]> m = reader.next(); m.isPresent(); m = reader.next()) {
        read.add(m.get());
      }
    }
    assertThat(read.toArray(byte[][]::new)).isDeepEqualTo(messages.toArray(byte[][]::new));
    assertThat(reader.size()).isZero();
  }

  /** Compares the queue with the simplest model, an array. */
  @Property
  void byteQueue_randomOperations_matchesArrayModel(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 10_000) int fragmentMax) {
    Random random = new Random(seed);
    ByteQueue queue = new ByteQueue();
    byte[] all = new byte[100 * fragmentMax];
    random.nextBytes(all);
    int in = 0;
    java.io.ByteArrayOutputStream out = new java.io.ByteArrayOutputStream();
    for (int i = 0; i < 100; i++) {
      int size = random.nextInt(fragmentMax);
      queue.add(ByteBuffer.wrap(Arrays.copyOfRange(all, in, in + size)));
      in += size;
      if (!queue.isEmpty()) {
        int at = random.nextInt((int) Math.min(9, queue.size()));
        assertThat(queue.peek(at)).isEqualTo(all[out.size() + at]);
      }
      out.writeBytes(queue.take(random.nextInt((int) queue.size() + 1)));
    }
    out.writeBytes(queue.take((int) queue.size()));
    assertThat(out.toByteArray()).isEqualTo(Arrays.copyOf(all, in));
  }
}
