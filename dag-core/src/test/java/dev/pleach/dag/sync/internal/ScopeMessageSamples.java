package dev.pleach.dag.sync.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Provides the messages that compare scopes by sketches, with fixed contents. */
final class ScopeMessageSamples {
  private ScopeMessageSamples() {}

  static void addTo(Map<String, Message> all) {
    PackedItems noNames = PackedItems.none(PackedItems.NAME_BYTES);
    Message.ScopeClaim claim = new Message.ScopeClaim(new Sum128(1, 2), 3, new Sum128(4, 5));
    List<Message.ScopeClaim> claims = List.of(claim);
    Optional<Message.ClaimSketch> sketched =
        Optional.of(new Message.ClaimSketch(70, new byte[] {1, 2}));
    addHellos(all, claims, sketched);
    all.put("DIGEST sketched", new Message.ScopeDigests(1, List.of(), sketched));
    all.put(
        "SCOPE_SKETCH",
        new Message.ScopeSketch(
            4,
            MessageSamples.names(77, 78),
            List.of(0L, 0L),
            Optional.empty(),
            300,
            64,
            new byte[] {1, 2}));
    all.put(
        "SCOPE_SKETCH keyed",
        new Message.ScopeSketch(
            4,
            MessageSamples.names(77),
            List.of(0L),
            Optional.of(new Sum128(8, 9)),
            300,
            0,
            new byte[] {1}));

    all.put(
        "SCOPE_DIFF behind",
        new Message.ScopeDiff(
            4, true, noNames, PackedItems.of(7, new byte[] {1, 2, 3, 4, 5, 6, 7}), 0));
    all.put("SCOPE_DIFF found", new Message.ScopeDiff(4, true, noNames, PackedItems.none(7), 20));
  }

  private static void addHellos(
      Map<String, Message> all,
      List<Message.ScopeClaim> claims,
      Optional<Message.ClaimSketch> sketched) {
    PackedItems noNames = PackedItems.none(PackedItems.NAME_BYTES);
    all.put(
        "HELLO sketched",
        new Message.Hello(0, 65_536, 1 << 20, new Sum128(8, 9), List.of(), sketched, noNames, 0));
    all.put(
        "HELLO following",
        new Message.Hello(
            0,
            65_536,
            1 << 20,
            new Sum128(8, 9),
            claims,
            Optional.empty(),
            MessageSamples.names(77),
            0));
    all.put(
        "HELLO timed",
        new Message.Hello(
            0,
            65_536,
            1 << 20,
            new Sum128(8, 9),
            claims,
            Optional.empty(),
            noNames,
            1_798_000_000_000L));
  }
}
