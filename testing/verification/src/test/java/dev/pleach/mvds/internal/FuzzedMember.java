package dev.pleach.mvds.internal;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.mvds.Mode;
import dev.pleach.mvds.Order;
import dev.pleach.mvds.internal.MessageSync.Now;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Fuzzes MVDS with a group member that sends arbitrary bytes. The bytes must either be rejected, or
 * parse as a payload that causes no harm.
 */
public final class FuzzedMember {
  private static final SigningKey LOCAL_KEY = SigningKey.ofSeed(new byte[32]);
  private static final SigningKey MEMBER_KEY =
      SigningKey.ofSeed(Digest.sha256(new byte[1]).bytes());
  private static final PeerId MEMBER = new PeerId(MEMBER_KEY.publicKey());
  private static final Digest GROUP = Digest.sha256(new byte[2]);
  private static final Now NOW = new Now(0, 1_800_000_000_000L);

  private FuzzedMember() {}

  /** Receives the bytes twice, and then checks that sending still works. */
  public static void receive(byte[] data) {
    Payload payload;
    try {
      payload = Payload.parse(data);
    } catch (MalformedException e) {
      return; // The expected exception for invalid input.
    }
    InMemStore store = InMemStore.create();
    MessageSync sync = new MessageSync(store, LOCAL_KEY, bytes -> {});
    sync.join(GROUP, Set.of(MEMBER), Order.CAUSAL, NOW);
    sync.online(MEMBER, NOW);
    for (int i = 0; i < 2; i++) {
      sync.receive(MEMBER, payload, NOW);
      sync.commit();
    }
    Digest id = sync.send(GROUP, data, Mode.BATCH, NOW);
    sync.commit();
    if (!new MessageSync(store, LOCAL_KEY, bytes -> {}).unacknowledged(GROUP).containsKey(id)) {
      throw new AssertionError("the sent message was not stored");
    }
  }

  /** Returns valid payloads as seed inputs. */
  public static List<byte[]> payloads() {
    WireMessage first =
        new WireMessage(GROUP, 1, new byte[3], List.of(), false, Optional.empty())
            .signed(MEMBER_KEY);
    WireMessage second =
        new WireMessage(GROUP, 2, new byte[0], List.of(first.id()), false, Optional.empty());
    WireMessage third = new WireMessage(GROUP, 3, new byte[9], List.of(), true, Optional.empty());
    Payload all = new Payload();
    all.acks().add(first.id());
    all.offers().add(first.id());
    all.requests().add(second.id());
    all.messages().addAll(List.of(second.encode(), first.encode(), third.encode()));
    Payload one = new Payload();
    one.messages().add(first.encode());
    return List.of(all.encode(), one.encode());
  }
}
