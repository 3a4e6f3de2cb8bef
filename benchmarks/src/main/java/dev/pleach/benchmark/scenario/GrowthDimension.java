package dev.pleach.benchmark.scenario;

/** A quantity whose growth is measured, such as the number of documents or peers. */
enum GrowthDimension {
  DOCUMENTS("documents", 1_000, DataGrowthScenarios::documents),
  EDITS("edits of a document", 1_000, DataGrowthScenarios::edits),
  ATTACHMENTS("attachments", 100, DataGrowthScenarios::attachments),
  MEGABYTES("megabytes of an attachment", 2, DataGrowthScenarios::megabytes),
  COLLECTIONS("collections", 30, NodeGrowthScenarios::collections),
  DATABASES("databases", 30, NodeGrowthScenarios::databases),
  PEERS("connected peers", 4, NodeGrowthScenarios::peers),
  MEMBERS("members", 6, NodeGrowthScenarios::members),
  COMMITS("commits in a storage", 1_000, StorageGrowthScenarios::commits);

  private final String title;
  private final int typicalSize;
  private final Scenario scenario;

  GrowthDimension(String title, int typicalSize, Scenario scenario) {
    this.title = title;
    this.typicalSize = typicalSize;
    this.scenario = scenario;
  }

  private interface Scenario {
    void run(int size, GrowthMeter meter) throws Exception;
  }

  String title() {
    return title;
  }

  /** Returns the size that is typical for many users. */
  int typicalSize() {
    return typicalSize;
  }

  /** Builds a data set of the given size and measures the operations on it. */
  void run(int size, GrowthMeter meter) throws Exception {
    scenario.run(size, meter);
  }
}
