package dev.pleach.node.chaos;

import java.io.IOException;

/** Makes one process of a cluster fail while the clients write, and then restores the process. */
final class FailureInjector {
  enum Failure {
    KILL,
    KILL_WHEN_SAVED,
    RESTART,
    PAUSE,
    POSTGRES_RESTART,
    POSTGRES_CRASH,
    SIGNAL_SERVER_KILL
  }

  private final Cluster cluster;
  private final Workload workload;

  FailureInjector(Cluster cluster, Workload workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  /**
   * Causes a failure, and waits until all nodes have recovered.
   *
   * @param node the node that fails, or whose writes the failure of a server interrupts
   * @param outageWrites the length of the outage, as the number of writes that the other nodes
   *     accept meanwhile
   */
  void inject(Failure failure, ClusterNode node, int outageWrites)
      throws IOException, InterruptedException {
    workload.clientOf(node).startBurst();
    begin(failure, node);
    workload.awaitWrites(outageWrites);
    end(failure, node);
    workload.awaitRecovery();
  }

  private void begin(Failure failure, ClusterNode node) throws IOException, InterruptedException {
    switch (failure) {
      case KILL -> node.kill();
      case KILL_WHEN_SAVED -> killWhenSaved(node);
      case RESTART -> node.stop();
      case PAUSE -> Processes.signal("STOP", node.process().pid());
      case POSTGRES_RESTART -> cluster.postgresServer.stop();
      case POSTGRES_CRASH -> cluster.postgresServer.crash();
      case SIGNAL_SERVER_KILL -> cluster.killSignalServer();
    }
  }

  private void end(Failure failure, ClusterNode node) throws IOException, InterruptedException {
    switch (failure) {
      case KILL, KILL_WHEN_SAVED, RESTART -> node.start();
      case PAUSE -> Processes.signal("CONT", node.process().pid());
      case POSTGRES_RESTART, POSTGRES_CRASH -> cluster.postgresServer.start();
      case SIGNAL_SERVER_KILL -> cluster.startSignalServer();
    }
  }

  private void killWhenSaved(ClusterNode node) {
    Client client = workload.clientOf(node);
    client.suspend();
    Processes.await(node + " reports saved")
        .until(
            () -> node.call("database/sync-state"), state -> state.required("saved").asBoolean());
    node.kill();
    workload.awaitCopiesOf(node);
    client.resume();
  }
}
