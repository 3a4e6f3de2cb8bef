package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a replication pool waits for every honest member, and does not wait for a hostile
 * member.
 */
@Tag("long")
class PoolMembersTest {
  private static final EnginePeer.Setting SETTING = EnginePeer.Setting.of(4);

  /**
   * A silent peer is reported as misbehaving after three minutes, and other hostile peers
   * immediately.
   */
  private static final Duration REPORTED_WITHIN = Duration.ofMinutes(4);

  private final SimulatedWorld world =
      new SimulatedWorld(1, NetworkConditions.ideal(Duration.ofMillis(50)));

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STRANGERS") // violates no rule
  @Tag("extended")
  void awaitInSync_withHostileMember_completes(HostileScript script) {
    SimulatedHost alice = world.host("alice", SETTING.engine());
    SimulatedHost bob = world.host("bob", SETTING.engine());
    alice.start();
    bob.start();
    alice.peer().follow(bob.address());
    HostilePeer.join(world, SETTING, script, 0);
    world.runFor(Duration.ofSeconds(5));
    Replica replica = ((EnginePeer) alice.peer()).replica();
    ReplicationPool pool = replica.replicate(new Topic("hedge"), PoolOptions.defaults());
    world.await(alice.peer().write(world.chance("edits")));
    CompletableFuture<Void> inSync = pool.awaitInSync().toCompletableFuture();
    assertThat(world.runUntil(inSync::isDone, REPORTED_WITHIN)).isTrue();
  }

  /**
   * One member does not share the scope of the write, and the other member must receive the write.
   */
  @Test
  void awaitInSync_afterIdlePeriod_waitsForMembersOfTheScope() {
    SimulatedHost alice = world.host("alice", SETTING.engine());
    alice.start();
    Replica replica = ((EnginePeer) alice.peer()).replica();
    ScopeSecret secret = DatabaseId.of(new byte[32]).scopeSecret("of two alone");
    ScopeMembership sharedScope = ScopeMembership.open(secret);
    world.await(replica.join(sharedScope));
    for (String name : List.of("bob", "carol")) {
      SimulatedHost other = world.host(name, SETTING.engine());
      other.start();
      alice.peer().follow(other.address());
      if (name.equals("carol")) {
        world.await(((EnginePeer) other.peer()).replica().join(sharedScope));
      }
    }
    ReplicationPool pool = replica.replicate(new Topic("hedge"), PoolOptions.defaults());
    world.runFor(Duration.ofMinutes(3));

    DocumentName name =
        new DocumentName(
            sharedScope.scopeId(),
            ContainerType.MAP.number(),
            secret.idHash(DagCbor.encode(Value.of(1))));
    world.await(replica.edit(name, (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    CompletableFuture<Void> inSync = pool.awaitInSync().toCompletableFuture();
    world.runFor(Duration.ofMillis(10));
    assertThat(inSync).as("carol cannot have received the write yet").isNotDone();
    assertThat(world.runUntil(inSync::isDone, Duration.ofSeconds(30))).isTrue();
  }
}
