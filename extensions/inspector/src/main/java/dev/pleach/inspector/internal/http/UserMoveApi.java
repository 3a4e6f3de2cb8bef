package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.MoveProgress;
import dev.pleach.docdb.MoveResult;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.Pleach;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Implements the HTTP endpoint that moves a hosted user to another node. */
final class UserMoveApi {
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Pleach pleach;
  private final DatabaseApi databases;

  UserMoveApi(Pleach pleach, DatabaseApi databases) {
    this.pleach = pleach;
    this.databases = databases;
  }

  /** Streams the progress, and then the result. The move ends if the client disconnects. */
  void move(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    String user = AdminApi.requiredString(in, "user");
    String address = databases.hostAddress(in);
    String token = AdminApi.requiredString(in, "hostToken");
    if (!pleach.hosting().isEnabled()) {
      throw new Failures.BadInputException(
          "this node hosts no users; send the request to the node that has the user");
    }
    out.interruptAtShutdown();
    Reporter reporter = new Reporter(out);
    try {
      MoveResult result = pleach.hosting().move(user, address, token, reporter);
      ObjectNode json = Json.node();
      ArrayNode moved = json.putArray("moved");
      result.databases().forEach(id -> moved.add(id.address()));
      ArrayNode kept = json.putArray("kept");
      pleach.hosting().databasesOf(user).forEach(id -> kept.add(id.address()));
      json.set("usage", UserApi.toJson(result.user()));
      reporter.localSettings.forEach(setting -> json.withArray("localSettings").add(setting));
      out.send(json);
    } catch (NotHostedException e) {
      throw new Failures.FailedException(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Sends each change of the step, and otherwise at most one report per second. */
  private final class Reporter implements Consumer<MoveProgress> {
    private final AdminServer.ResponseWriter out;
    private final List<String> localSettings = new ArrayList<>();
    private String lastStep = "";
    private long lastNanos;

    Reporter(AdminServer.ResponseWriter out) {
      this.out = out;
    }

    @Override
    public void accept(MoveProgress progress) {
      String address = progress.database().address();
      String step = progress.step().name().toLowerCase(Locale.ROOT);
      boolean isNewStep = !lastStep.equals(address + step);
      if (!isNewStep && System.nanoTime() - lastNanos < REPORT_INTERVAL_NANOS) {
        return;
      }
      lastStep = address + step;
      lastNanos = System.nanoTime();
      ObjectNode json =
          Json.node(
              "database",
              address,
              "step",
              step,
              "documents",
              progress.documents(),
              "attachments",
              progress.attachments());
      if (isNewStep && progress.step() == MoveProgress.Step.COPYING) {
        addLocalSettings(progress, json);
      }
      try {
        out.send(json);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** The settings are reported at once, because an interrupted move may already delete them. */
    private void addLocalSettings(MoveProgress progress, ObjectNode json) {
      Database database = pleach.database(progress.database());
      try {
        for (String setting : DatabaseApi.localSettings(database)) {
          json.withArray("localSettings").add(setting);
          localSettings.add(database.address() + " " + setting);
        }
      } finally {
        database.release();
      }
    }
  }
}
