package dev.pleach.test;

import static dev.pleach.test.ShopApp.shop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.Joined;
import dev.pleach.replica.DocumentHandle;
import dev.pleach.replica.ScopeMembership;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link TestNetwork#assertConverged} with documents of a custom data type. */
class CustomTypeConvergenceTest {
  private static final DataType<?, Integer, Integer> MAX = maxOfMultiples(1);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");
  private final ScopeMembership scope = ScopeMembership.open(shop(ann).id().scopeSecret("own"));

  private static DataType<?, Integer, Integer> maxOfMultiples(int factor) {
    Crdt<Joined<Integer>, Integer> crdt =
        Crdt.ofJoin(
            0,
            (state, op, events, event) -> Math.max(state, op * factor),
            Math::max,
            state -> new byte[] {state.byteValue()});
    return DataType.of(
        141, crdt, Joined::value, op -> new byte[] {op.byteValue()}, bytes -> (int) bytes[0]);
  }

  @BeforeEach
  void joinTheScope() {
    shop(bob);
    network.devices().forEach(device -> network.await(device.pleach().replica().join(scope)));
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void assertConverged_editNotSynced_failsUntilTheDevicesMeet() {
    network.disconnectAll();
    network.await(number(bob, MAX).edit(now -> 7));
    assertDiffers("of data type 141 is 7 on bob and absent on ann");
    network.meet(ann, bob);
    network.assertConverged();

    network.await(number(bob, MAX).edit(now -> 8));
    assertDiffers("is at the commits");
    assertThat(network.await(number(ann, MAX).read())).isEqualTo(7);
    assertDiffers("is 7 on ann and 8 on bob");
  }

  @Test
  void assertConverged_sameCommitsGiveDifferentStates_fails() {
    number(bob, maxOfMultiples(2));
    network.await(number(ann, MAX).edit(now -> 7));

    assertDiffers("is 7 on ann and 14 on bob");
  }

  @Test
  void assertConverged_deviceWithoutTheScope_isNotCompared() {
    shop(network.device("cat"));
    network.await(number(ann, MAX).edit(now -> 7));

    network.assertConverged();
    assertThat(network.await(number(bob, MAX).read())).isEqualTo(7);
  }

  private DocumentHandle<Integer, Integer> number(
      TestDevice device, DataType<?, Integer, Integer> type) {
    return device.pleach().replica().document(scope, "n", type);
  }

  private void assertDiffers(String message) {
    assertThatThrownBy(network::assertConverged)
        .isInstanceOf(ScenarioFailure.class)
        .hasMessageContaining(message);
  }
}
