package dev.pleach.verification.synctools;

import dev.pleach.build.manual.CodeBlocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Runs Syncthing on each computer, without discovery, relays, reports and upgrades. */
final class Syncthing implements SyncTool {
  private static final int SYNC_PORT = 22_000;
  private static final int GUI_PORT = 8_400;
  private static final String CONFIGURATION =
      """
      <configuration version="51">
        <folder id="cloud" path="~/Cloud" rescanIntervalS="3600" fsWatcherEnabled="true">
          %1$s <maxConflicts>10</maxConflicts>
        </folder>
        %1$s
        <gui enabled="true"><address>127.0.0.1:%2$d</address><apikey>test</apikey></gui>
        <options>
          <listenAddress>tcp://127.0.0.1:%3$d</listenAddress>
          <globalAnnounceEnabled>false</globalAnnounceEnabled>
          <localAnnounceEnabled>false</localAnnounceEnabled>
          <relaysEnabled>false</relaysEnabled>
          <natEnabled>false</natEnabled>
          <stunKeepaliveStartS>0</stunKeepaliveStartS>
          <crashReportingEnabled>false</crashReportingEnabled>
          <urAccepted>-1</urAccepted>
          <autoUpgradeIntervalH>0</autoUpgradeIntervalH>
          <reconnectionIntervalS>5</reconnectionIntervalS>
          <setLowPriority>false</setLowPriority>
        </options>
      </configuration>
      """;

  private final IsolatedHost host;
  private final Map<String, Process> processes = new HashMap<>();

  Syncthing(IsolatedHost host) throws IOException {
    this.host = host;
    StringBuilder devices = new StringBuilder();
    for (String computer : COMPUTERS) {
      host.run(computer, "syncthing generate --no-port-probing; syncthing device-id >id");
      devices.append(
          "<device id=\"%s\"><address>tcp://127.0.0.1:%d</address></device>"
              .formatted(
                  Files.readString(host.home(computer).resolve("id")).strip(),
                  SYNC_PORT + COMPUTERS.indexOf(computer)));
    }
    for (String computer : COMPUTERS) {
      int index = COMPUTERS.indexOf(computer);
      Path file = host.home(computer).resolve(".local/state/syncthing/config.xml");
      Files.writeString(
          file, CONFIGURATION.formatted(devices, GUI_PORT + index, SYNC_PORT + index));
    }
  }

  @Override
  public void connect(String computer) throws IOException {
    Process process =
        host.start(computer, "exec syncthing serve --no-browser --no-restart --no-upgrade");
    host.awaitPort(GUI_PORT + COMPUTERS.indexOf(computer));
    if (processes.put(computer, process) == null) {
      host.run(computer, CodeBlocks.read(GUIDE, "Syncthing").get(0));
    }
  }

  @Override
  public void disconnect(String computer) throws IOException {
    host.run(computer, "syncthing cli operations shutdown");
    processes.get(computer).onExit().join();
  }
}
