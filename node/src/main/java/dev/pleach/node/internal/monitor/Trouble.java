package dev.pleach.node.internal.monitor;

import java.util.Locale;

/** Why a node is not healthy. The words are fixed: those of a store may name paths and servers. */
enum Trouble {
  STARTING("the node is starting"),
  STOPPING("the node is stopping"),
  STORE_AWAY("the server of the store is out of reach; 'pleach client status' says more"),
  WRITES_REFUSED("the store refuses writes, as on a full disk; 'pleach client status' says more"),
  ENGINE_SILENT("the engine does not answer; see to the disk, the memory and the log");

  private final String words;

  Trouble(String words) {
    this.words = words;
  }

  /** Returns the name for programs. */
  String reason() {
    return name().toLowerCase(Locale.ROOT);
  }

  String line() {
    return reason() + ": " + words + "\n";
  }
}
