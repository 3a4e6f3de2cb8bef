package dev.pleach.verification.synctools;

import java.io.IOException;
import java.util.List;

/** Controls a real program that connects the computers of an {@link IsolatedHost}. */
interface SyncTool {
  /** The page whose commands the tools run as printed. */
  String GUIDE = "how-to/sync-tools.md";

  List<String> COMPUTERS = List.of("desktop", "laptop", "bob", "replacement");

  /** Returns the address that a computer passes to {@code syncThrough}. */
  default String address(String computer) {
    return "folder:~/Cloud/notes";
  }

  /** Returns true if Pleach uses the server directly, without a local copy of the files. */
  default boolean isBucket() {
    return false;
  }

  /** Starts the tool on a computer, for the first time or after {@link #disconnect}. */
  void connect(String computer) throws IOException;

  /** Stops the transfers of a computer. */
  void disconnect(String computer) throws IOException;

  /** Copies files once, if the tool does not run by itself. */
  default void transfer() throws IOException {}

  /** Returns the name under which rclone finds the files of Pleach. */
  default String location() {
    return "~/Cloud/notes";
  }
}
