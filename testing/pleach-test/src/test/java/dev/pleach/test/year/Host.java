package dev.pleach.test.year;

import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Hosting;
import dev.pleach.docdb.UserSettings;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A server that hosts private databases, and is sometimes down for a day. */
final class Host {
  static final String TOKEN = "token";
  private static final HostTerms TERMS =
      new HostTerms(
          (peer, token) ->
              CompletableFuture.completedFuture(
                  Optional.of("customer").filter(user -> token.equals(TOKEN))),
          1_000_000_000,
          10);

  /** The shard that has the customer now. */
  TestDevice simulated;

  final Copy copy = new Copy("host");
  private final World world;
  private final HostTerms terms;
  private List<String> blockedUsers = List.of();

  /** Creates a host for one customer, who has the {@link #TOKEN}. */
  Host(World world) {
    this(world, TERMS);
  }

  Host(World world, HostTerms terms) {
    this.world = world;
    this.terms = terms;
    simulated = newShard("host");
  }

  private TestDevice newShard(String name) {
    return world.network.device(name).onStart(pleach -> pleach.hostFor(terms));
  }

  /** Moves the customer to a new shard, and tells no device. The old shard keeps running. */
  void moveCustomer() {
    TestDevice next = newShard("host-" + world.day());
    next.setClockOffset(Duration.between(next.now(), simulated.now()));
    UserSettings settings = simulated.pleach().hosting().settings("customer");
    next.pleach().hosting().updateSettings("customer", any -> settings);
    world.network.heal();
    simulated.pleach().hosting().move("customer", next.address().toString(), TOKEN);
    world.findings.countEvent("moves to another shard", simulated);
    world.formerShards.add(simulated);
    simulated = next;
  }

  String address() {
    return simulated.address().toString();
  }

  /** Starts the host, and unblocks its users. */
  void endOutage() {
    simulated.start();
    blockedUsers.forEach(user -> setBlocked(user, false));
    blockedUsers = List.of();
  }

  /** Ends yesterday's outage, and draws today's outage. */
  void beginDay() {
    endOutage();
    if (world.happensToday(Rates.HOST_OUTAGES_PER_YEAR)) {
      world.findings.countEvent("host outages", simulated);
      simulated.crash();
    }
  }

  /**
   * Blocks all users until the next day. The host keeps running, and the devices must behave as in
   * an outage.
   */
  void blockUsers(List<String> users) {
    world.findings.countEvent("days with blocked users", simulated);
    blockedUsers = List.copyOf(users);
    users.forEach(user -> setBlocked(user, true));
  }

  private void setBlocked(String user, boolean isBlocked) {
    simulated.pleach().hosting().updateSettings(user, settings -> settings.withBlocked(isBlocked));
  }

  /** Sets the quota of a user to the current usage plus some bytes. */
  void changeQuota(String user, long freeBytes) {
    world.findings.countEvent("quota changes", simulated);
    Hosting hosting = simulated.pleach().hosting();
    long used = hosting.user(user).map(HostedUser::bytes).orElse(0L);
    hosting.updateSettings(user, settings -> settings.withBytesMax(used + freeBytes));
  }

  /** Returns true if the host runs, and serves its users. */
  boolean isUp() {
    return simulated.isRunning() && blockedUsers.isEmpty();
  }

  /** Returns the host's device, unless the host is down. */
  Optional<TestDevice> ifUp() {
    return Optional.of(simulated).filter(TestDevice::isRunning);
  }
}
