package dev.pleach.test;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Provides devices that are connected only while a test says so. */
abstract class PrecedingSyncFixture extends HostFixture {
  @BeforeEach
  void disconnect() {
    network.disconnectAll();
  }

  void addHost() {
    connect(owner, host);
    hostAt(database(owner), host);
    network.settle();
    network.disconnectAll();
  }

  TestDevice member(String name, Role role) {
    return join(name, invite(name, role), owner);
  }

  TestDevice join(String name, Invite invite, TestDevice peer) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name).setName("db");
    network.meet(device, peer);
    return device;
  }

  /** Connects these devices with each other, and disconnects all other devices. */
  void connect(TestDevice... devices) {
    network.heal();
    network.devices().stream()
        .filter(other -> !List.of(devices).contains(other))
        .forEach(network::partition);
  }

  /** Lets each device in turn sync with the host alone. */
  void visitHost(TestDevice... devices) {
    for (TestDevice device : devices) {
      connect(device, host);
      network.pass(Duration.ofSeconds(45));
      device.pleach().sync(TIMEOUT);
      network.disconnectAll();
    }
  }

  /** Restarts a device while other devices are reachable, and returns before any has answered. */
  void restart(TestDevice device, TestDevice... reachable) {
    device.stop();
    List<TestDevice> all = new ArrayList<>(List.of(reachable));
    all.add(device);
    connect(all.toArray(TestDevice[]::new));
    device.start();
  }
}
