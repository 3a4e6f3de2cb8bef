package dev.pleach.benchmark;

/** A quantity whose growth is measured, such as the number of documents or peers. */
enum Growing {
  DOCUMENTS("documents", 1_000, GrowingData::documents),
  EDITS("edits of a document", 1_000, GrowingData::edits),
  ATTACHMENTS("attachments", 100, GrowingData::attachments),
  MEGABYTES("megabytes of an attachment", 2, GrowingData::megabytes),
  COLLECTIONS("collections", 30, GrowingNode::collections),
  DATABASES("databases", 30, GrowingNode::databases),
  PEERS("connected peers", 4, GrowingNode::peers),
  MEMBERS("members", 6, GrowingNode::members),
  COMMITS("commits in a storage", 1_000, GrowingStorage::commits);

  private final String title;
  private final int usual;
  private final Work work;

  Growing(String title, int usual, Work work) {
    this.title = title;
    this.usual = usual;
    this.work = work;
  }

  private interface Work {
    void run(int size, GrowthMeter meter) throws Exception;
  }

  String title() {
    return title;
  }

  /** Returns the size that is typical for many users. */
  int usual() {
    return usual;
  }

  /** Builds a data set of the given size and measures the operations on it. */
  void run(int size, GrowthMeter meter) throws Exception {
    work.run(size, meter);
  }
}
