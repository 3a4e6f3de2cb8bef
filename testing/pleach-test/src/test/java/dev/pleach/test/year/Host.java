package dev.pleach.test.year;

import dev.pleach.docdb.HostTerms;
import dev.pleach.test.TestDevice;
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

  final TestDevice simulated;
  final Copy copy = new Copy("host");
  private final World world;

  /** Creates a host for one customer, who has the {@link #TOKEN}. */
  Host(World world) {
    this(world, TERMS);
  }

  Host(World world, HostTerms terms) {
    this.world = world;
    simulated = world.network.device("host").onStart(pleach -> pleach.hostFor(terms));
  }

  String address() {
    return simulated.address().toString();
  }

  /** Ends yesterday's outage, and draws today's outage. */
  void beginDay() {
    simulated.start();
    if (world.happensToday(Rates.HOST_OUTAGES_PER_YEAR)) {
      world.findings.countEvent("host outages", simulated);
      simulated.crash();
    }
  }

  boolean isUp() {
    return simulated.isRunning();
  }

  /** Returns the host's device, unless the host is down. */
  Optional<TestDevice> ifUp() {
    return Optional.of(simulated).filter(TestDevice::isRunning);
  }
}
