package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.FilterEvaluator;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeDirectory;
import dev.pleach.replica.ScopeMembership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Delegates to the {@link ScopeDirectory} of a replica, unless a program has replaced a function
 * with a deprecated setter. This class exists only to keep those published setters working.
 * Thread-safe.
 */
public final class OverridableDirectory {
  private volatile Function<ScopeMembership, Optional<ScopeId>> commonScopes;
  private volatile FilterEvaluator.Provider evaluators;
  private volatile BiFunction<ScopeMembership, Problem, CompletionStage<String>> subjects;
  private volatile Optional<Function<ChunkSet, CompletionStage<Void>>> downloader;

  OverridableDirectory(Optional<ScopeDirectory> provided) {
    ScopeDirectory directory =
        provided.orElse((referrer, scope) -> CompletableFuture.completedFuture(false));
    commonScopes = directory::commonScopeOf;
    evaluators = directory::openEvaluator;
    subjects = directory::describeSubject;
    downloader = provided.map(present -> present::download);
  }

  Optional<ScopeId> commonScopeOf(ScopeMembership scope) {
    return commonScopes.apply(scope);
  }

  CompletionStage<Optional<FilterEvaluator>> openEvaluator(ScopeMembership scope) {
    return evaluators.open(scope);
  }

  CompletionStage<String> describeSubject(ScopeMembership memberLog, Problem problem) {
    return subjects.apply(memberLog, problem);
  }

  /** Starts a download, or returns empty if the replica has no downloader. */
  Optional<CompletionStage<Void>> download(ChunkSet set) {
    return downloader.map(function -> function.apply(set));
  }

  public void overrideCommonScopes(Function<ScopeMembership, Optional<ScopeId>> function) {
    commonScopes = function;
  }

  public void overrideEvaluators(FilterEvaluator.Provider provider) {
    evaluators = provider;
  }

  public void overrideSubjects(
      BiFunction<ScopeMembership, Problem, CompletionStage<String>> function) {
    subjects = function;
  }

  public void overrideDownloader(Function<ChunkSet, CompletionStage<Void>> function) {
    downloader = Optional.of(function);
  }
}
