package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.test.TestDevice;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records when each invite expires, and whether its device was in time. The expiry comes from the
 * validity period that the user has chosen. An invite is neither in time nor late while the clocks
 * of the devices disagree about its expiry.
 */
final class InviteExpiries {
  /** The correct time at the start of every simulation. */
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final Run run;
  private final Map<Cid, Instant> expiries = new HashMap<>();

  /** The sign-ins whose invite some clock has shown as valid at or after the call. */
  private final Set<SignIn> usedWhileValid = new HashSet<>();

  /** The devices that have stored the join of each sign-in before its invite could expire. */
  private final Map<SignIn, Set<String>> timelyReceivers = new HashMap<>();

  /** The latest time that any clock has shown. */
  private Instant latest = START;

  InviteExpiries(Run run) {
    this.run = run;
  }

  void add(Cid invite, Instant expiry) {
    expiries.put(invite, expiry);
  }

  /** Reads the clocks and the disks. Must be called after each sign-in and after each step. */
  void observe() {
    if (!run.checksJoins()) {
      return;
    }
    latest = latestTime();
    Instant earliest = clocks().min(Comparator.naturalOrder()).orElseThrow();
    run.signIns.all().stream()
        .filter(signIn -> expiryOf(signIn).filter(earliest::isAfter).isEmpty())
        .forEach(usedWhileValid::add);
    run.signIns
        .joins()
        .forEach(
            (join, signIn) -> {
              if (!mayHaveExpired(signIn)) {
                timelyReceivers.put(signIn, Set.copyOf(run.recorder.devicesOf(join)));
              }
            });
  }

  /** Returns true if an invite had expired on every clock before its device used the invite. */
  boolean wasExpiredAtUse(SignIn signIn) {
    return run.checksJoins() && !usedWhileValid.contains(signIn);
  }

  /** Returns true if some clock has passed the expiry of the invite of a sign-in. */
  boolean mayHaveExpired(SignIn signIn) {
    return run.checksJoins() && expiryOf(signIn).filter(latestTime()::isAfter).isPresent();
  }

  /** Returns true if some clock has passed the expiry of any invite. */
  boolean mayAnyHaveExpired() {
    return run.checksJoins() && expiries.values().stream().anyMatch(latestTime()::isAfter);
  }

  /** Returns true if an invite may have expired before a member has received the join. */
  boolean mayBeLate(SignIn signIn) {
    return mayHaveExpired(signIn)
        && timelyReceivers.getOrDefault(signIn, Set.of()).stream()
            .noneMatch(name -> !name.equals(signIn.peer().name()) && passesJoinsOn(name));
  }

  private boolean passesJoinsOn(String device) {
    return run.peers.stream()
        .filter(peer -> peer.name().equals(device))
        .findFirst()
        .map(run.joins::isEstablishedMember)
        .orElse(!run.has(Feature.HOST_LOSS)); // The device is the host or the relay.
  }

  private Optional<Instant> expiryOf(SignIn signIn) {
    return signIn.invite().map(expiries::get);
  }

  private Instant latestTime() {
    return Stream.concat(clocks(), Stream.of(latest)).max(Comparator.naturalOrder()).orElseThrow();
  }

  /** Includes the correct time, because the final checks correct all clocks. */
  private Stream<Instant> clocks() {
    return Stream.concat(
        run.network.devices().stream().map(TestDevice::now),
        Stream.of(START.plus(run.network.elapsed())));
  }
}
