package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the example of docs/how-to/extend/simulator.md. */
@Tag("long")
class SimulationExampleTest {
  @Test
  void run_randomFaults_converges() {
    SimulatedEngine engine = EnginePeer.Setting.of(5).engine(); // five documents
    SimulationOptions options = SimulationOptions.draw(42, 3); // seed 42, up to three peers
    SimulationResult result = Simulation.run(engine, options, "mvn test");

    assertThat(result.acknowledged()).isPositive();
  }
}
