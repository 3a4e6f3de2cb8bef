package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import dev.pleach.replica.OfflineDevice;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that no write is lost or left incomplete when a remote storage is unreliable. Any call may
 * fail before or after it has taken effect, as on a network, and devices shut down after such
 * failures.
 */
@Tag("long")
class FlakyStorageProperties {
  private static final int STEPS = 12;

  private final InMemStorage memory = new InMemStorage();
  private final Random faultRandom = new Random();
  private int failurePercent;

  private RemoteStorage open() {
    RemoteStorage delegate = memory.open();
    return new RemoteStorage(
        delegate.address(),
        flaky(ContentStore.class, delegate.contents()),
        flaky(NameSystem.class, delegate.names()));
  }

  private <T> T flaky(Class<T> port, T delegate) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, method, arguments) -> {
              boolean fails =
                  !method.getName().equals("close") && faultRandom.nextInt(100) < failurePercent;
              if (fails && faultRandom.nextBoolean()) {
                throw new StorageException("no answer");
              }
              try {
                Object result = method.invoke(delegate, arguments);
                if (fails) {
                  throw new StorageException("no answer");
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  @Property(tries = 12)
  void sync_callsFailAndDevicesShutDown_allDevicesConverge(@ForAll Random random) {
    faultRandom.setSeed(random.nextLong());
    List<OfflineDevice> devices = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      devices.add(new OfflineDevice(this::open, random));
    }
    failurePercent = 20;
    for (int i = 0; i < STEPS; i++) {
      String field = "f" + i;
      String value = Long.toHexString(random.nextLong()).repeat(random.nextInt(4) * 150 + 1);
      devices
          .get(random.nextInt(devices.size()))
          .runSessionIgnoringSyncFailures(
              replica -> OfflineDevice.set(replica, "list", field, value));
    }
    failurePercent = 0;
    for (int round = 0; round < 2; round++) {
      devices.forEach(device -> assertThat(device.runSession(replica -> {}).findings()).isEmpty());
    }
    for (OfflineDevice device : devices) {
      assertThat(device.roots()).isEqualTo(devices.get(0).roots());
      assertThat(device.fieldCount("list")).isEqualTo(STEPS);
    }
  }
}
