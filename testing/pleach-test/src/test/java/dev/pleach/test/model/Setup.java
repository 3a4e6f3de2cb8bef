package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.test.EarlierDatabases;
import dev.pleach.test.TestDevice;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates the database, the documents and the first three devices of a scenario. */
final class Setup {
  /** A quota that is small enough for the host to become full during a scenario. */
  private static final long HOST_QUOTA_BYTES = 4_000;

  /** A quota for a private database that has space for only one large attachment. */
  private static final long ATTACHMENT_QUOTA_BYTES = 500_000;

  private Setup() {}

  static void perform(Run run) {
    TestDevice first = run.newDevice(Run.OWNER);
    Database database = create(run, first);
    run.lastWriter = run.add(first, database.id(), Role.OWNER);
    run.signIns.addFounder(run.owner());
    run.recorder.setDatabase(database.id());
    DocumentLocation.COLLECTIONS.forEach(database::createCollection);
    DocumentLocation.ALL_AND_ACCOUNTS.forEach(location -> insert(run, location));
    RuleActions.setUp(run);
    if (run.scansHost()) {
      HostScanActions.insertExtraJobs(run);
    }
    run.join("bob", Role.ADMIN, "*");
    Peer cat =
        run.join("cat", Role.WRITE, run.has(Feature.PARTIAL_DEVICE) ? DocumentLocation.JOBS : "*");
    if (run.has(Feature.PARTIAL_DEVICE)) {
      cat.closed.add(DocumentLocation.NOTES);
    }
    if (run.has(Feature.RELAY)) {
      run.relay()
          .pleach()
          .join(database.members().invite(InviteTerms.of(Role.RELAY).withName("relay")));
    }
    if (run.hasHost()) {
      // A full host that is always connected would only make each step wait for its retries.
      long limited =
          run.isPrivate() && run.has(Feature.ATTACHMENTS)
              ? ATTACHMENT_QUOTA_BYTES
              : HOST_QUOTA_BYTES;
      long quota = run.staysConnected() || !run.has(Feature.HOSTING) ? Integer.MAX_VALUE : limited;
      run.model.emptyHost =
          Optional.of(run.host())
              .filter(any -> run.has(Feature.HOST_LOSS))
              .map(TestDevice::snapshot);
      database.hostAt(startHosting(run.host(), quota), Run.OWNER);
    }
    if (addsLink(run)) {
      run.network.settle();
      database
          .members()
          .addRecoveryLink(link -> run.model.recoveryLink = Optional.of(Invite.parse(link)));
    }
    run.network.settle();
    if (run.has(Feature.THEFT)) {
      Theft.addVictim(run, Theft.Victim.draw(run.randomFor("victim")));
    }
    run.resetLinks();
    if (run.scansHost()) {
      run.scans.start();
      HostScanActions.subscribe(run, cat, DocumentLocation.JOBS, run.randomFor("subscription"));
    }
    run.ledger.initial.addAll(run.ledger.edits());
    run.model.revertible.clear();
  }

  private static boolean addsLink(Run run) {
    return run.has(Feature.RECOVERY) && run.has(Feature.LATE_LINK);
  }

  /** Returns the address of the host. */
  static String startHosting(TestDevice host, long quota) {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), quota, 1);
    return host.onStart(pleach -> pleach.hostFor(terms)).address().text();
  }

  private static Database create(Run run, TestDevice device) {
    Pleach pleach = device.pleach();
    boolean hasKeyPerCollection = run.has(Feature.THEFT) && run.randomFor("keys").chance(0.3);
    if (addsLink(run)) {
      // Without the one-time key, the link would not outrank a thief of the first device.
      if (run.has(Feature.THEFT) || run.randomFor("one-time key").chance(0.5)) {
        return hasKeyPerCollection
            ? ApiBridge.createPrivateDatabaseWithKeyPerCollection(pleach, Run.OWNER)
            : ApiBridge.createPrivateDatabase(pleach, Run.OWNER);
      }
    } else if (run.has(Feature.RECOVERY)) {
      RecoverableDatabase created =
          ApiBridge.createRecoverableDatabase(pleach, Run.OWNER, hasKeyPerCollection);
      run.model.recoveryLink = Optional.of(created.recoveryInvite());
      return created.database();
    }
    // The owner may add devices without a link only to a database of an earlier release.
    return run.isPrivate() || hasKeyPerCollection
        ? EarlierDatabases.create(run.network, device, Run.OWNER, hasKeyPerCollection)
        : ApiBridge.createDatabase(pleach);
  }

  private static void insert(Run run, DocumentLocation location) {
    Document fields = Document.of("text", "Dear ", "list", List.of(1, 2));
    if (run.mayPurge()) {
      fields = PurgeActions.withInitialValues(fields);
    }
    boolean isDecimal =
        run.has(Feature.DECIMALS) && location.collection().equals(DocumentLocation.JOBS);
    if (!run.has(Feature.MISSING_COUNTER)) {
      fields = fields.with("sum", isDecimal ? new BigDecimal("0.00") : Long.valueOf(0));
    }
    EditActions.insert(run, run.owner(), location, fields);
  }
}
