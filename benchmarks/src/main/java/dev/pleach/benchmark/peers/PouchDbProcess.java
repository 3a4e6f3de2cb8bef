package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Runs PouchDB in one Node process, so that later rounds use compiled code. Not thread-safe. */
public final class PouchDbProcess implements AutoCloseable {
  private static final Duration ROUND_CPU_LIMIT = Duration.ofMinutes(30);

  private final Path log;
  private final PeerProcess process;

  /** Starts the process, after installing PouchDB with npm if {@code installs} is true. */
  public PouchDbProcess(boolean installs) throws IOException {
    if (PeerInstaller.nodeMajorVersion() < 20) {
      throw new BadInputException("PouchDB needs Node 20 or later on the PATH");
    }
    PeerInstaller.writeScripts(PeerInstaller.folder());
    Path home = PeerInstaller.folder().resolve("pouchdb");
    if (installs) {
      PeerInstaller.installPackages(home);
    }
    if (!Files.isDirectory(home.resolve("node_modules/pouchdb-node"))) {
      throw new BadInputException("PouchDB is not installed; add --install");
    }
    log = home.resolve("errors.log");
    process = PeerProcess.start(List.of("node", PeerInstaller.SCRIPT), home, log.toFile());
  }

  /** Runs one round. {@code pouchdb/peer.mjs} defines the request and the response. */
  public Document runRound(Document request) {
    try {
      process.send(Json.write(request.toValue()));
      return process.awaitResponse(ROUND_CPU_LIMIT);
    } catch (IOException | TimeoutException e) {
      throw new CheckFailedException("PouchDB failed with " + e + "; see " + log);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
