package dev.pleach.verification.architecture.broken.stage.replica;

import java.util.concurrent.CompletionStage;

/** Violates the rule that no stage is discarded. */
final class DiscardsStages {
  void inTheMiddle(CompletionStage<?> stage, Runnable action) {
    var _ = stage.thenRun(action);
    action.run();
  }

  void atTheEndOfABlock(CompletionStage<?> stage, Runnable action, boolean isWanted) {
    if (isWanted) {
      var _ = stage.thenRun(action);
    }
    Runnable inTheSameSlot = action;
    inTheSameSlot.run();
  }

  @SuppressWarnings({"FutureReturnValueIgnored", "ReturnValueIgnored"})
  void asStatement(CompletionStage<?> stage, Runnable action) {
    stage.thenRun(action);
  }
}
