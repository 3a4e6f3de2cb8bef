package dev.pleach.verification.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import java.util.Set;

/** Selects the fields that must be final because they contain a callback. */
final class LateCallbacks {
  private static final Set<String> ALLOWED =
      Set.of(
          // An application starts to host databases at run time.
          "QuotaEnforcer.quotas",
          "RequestExchange.handler",
          // A transport needs the listener of a connection before the connection is accepted.
          "Inbox.handler",
          "PendingConnection.admitted",
          // The state of a running operation, which connects no components.
          "ArchiveWriter.hostedLogs",
          "LocalCommitQueue.prerequisite",
          "PurgeApplier.pendingCopy",
          "Scopes.frozen",
          "ViewVersions.inDoubt",
          "ViewVersions.running");

  private LateCallbacks() {}

  static boolean mustBeFinal(JavaField field) {
    String owner = field.getOwner().getSimpleName();
    return !owner.equals("Builder")
        && !ALLOWED.contains(owner + "." + field.getName())
        && field.getAllInvolvedRawTypes().stream().anyMatch(LateCallbacks::isCallback);
  }

  private static boolean isCallback(JavaClass type) {
    return type.getPackageName().equals("java.util.function")
        || type.getSimpleName()
            .matches("Runnable|Callable|Executor|Scheduler|.*(Callback|Handler|Listener|Provider)");
  }
}
