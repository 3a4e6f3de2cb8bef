package dev.pleach.replica.internal.feature.erasure.legacy;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.feature.erasure.Erasure;
import dev.pleach.replica.internal.feature.erasure.ErasureBatch;
import dev.pleach.replica.internal.feature.erasure.GenerationHandler;
import dev.pleach.replica.internal.feature.erasure.LocalEditRebaser;
import dev.pleach.replica.internal.feature.erasure.SeenBlockSet;
import dev.pleach.replica.internal.feature.erasure.legacy.PendingPurges.PendingPurge;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a document by its next history generation as soon as that generation is stored and takes
 * effect. {@link ReplacementValidator} reverts the replacement if the condition no longer holds.
 * Must be used only on the engine thread.
 */
public final class GenerationApplier implements GenerationHandler {
  private static final Logger LOG = LoggerFactory.getLogger(GenerationApplier.class);
  private static final int DOCUMENTS_PER_STEP = 32;
  private static final Optional<Tombstones.Tombstone> ERASED =
      Optional.of(Tombstones.Tombstone.ERASED);
  private static final Optional<Tombstones.Tombstone> REPLACED =
      Optional.of(Tombstones.Tombstone.REPLACED);

  private final EngineExecutor executor;
  private final LocalStore local;
  private final Tombstones tombstones;
  private final PendingPurges pendingPurges;
  private final LocalEditRebaser rebaser;
  private final ReplacementValidator validator;

  /** The awaited generations that may have become ready. */
  private final Set<DocumentId> generationsToCheck = new LinkedHashSet<>();

  public GenerationApplier(
      EngineExecutor executor, LocalStore local, Scopes scopes, LocalEditRebaser rebaser) {
    this.executor = executor;
    this.local = local;
    this.tombstones = local.tombstones();
    this.pendingPurges = new PendingPurges(local.store().indexes());
    this.rebaser = rebaser;
    this.validator = new ReplacementValidator(local, scopes, pendingPurges);
  }

  @Override
  public void resume() {
    generationsToCheck.addAll(pendingPurges.resume());
  }

  @Override
  public List<DocumentId> awaitedGenerations() {
    return pendingPurges.awaited();
  }

  @Override
  public void apply(
      DocumentName name, Erasure.Entry entry, boolean isAuthorized, ErasureBatch batch) {
    validator.restart();
    DocumentName next = Tombstones.nextGeneration(name);
    Optional<Tombstones.Tombstone> tombstone = tombstones.find(name);
    if (tombstone.equals(ERASED)) {
      batch.erase(next, SeenBlockSet.NONE);
    } else if (tombstone.isEmpty()) {
      batch.removal().put(pendingPurges.put(PendingPurge.of(name, entry, isAuthorized)));
      generationsToCheck.add(next.documentId());
    }
  }

  @Override
  public void undo(DocumentName name, Erasure.Entry entry, DocumentRemoval removal) {
    validator.restart();
    DocumentName next = Tombstones.nextGeneration(name);
    pendingPurges.waitingFor(next.documentId()).stream()
        .filter(one -> one.entry().nextGenerationBlock().equals(entry.nextGenerationBlock()))
        .forEach(one -> removal.put(PendingPurges.delete(one)));
    if (tombstones.find(name).isPresent()) {
      for (; tombstones.find(next).isPresent(); next = Tombstones.nextGeneration(next)) {
        removal.setTombstone(next, Optional.empty());
      }
    }
  }

  @Override
  public Map<DocumentName, SeenBlockSet> prepareErasure(
      DocumentName first, SeenBlockSet seen, DocumentRemoval removal) {
    Map<DocumentName, SeenBlockSet> generations = new LinkedHashMap<>();
    DocumentName name = first;
    boolean hasNext = true;
    while (hasNext) {
      DocumentName next = Tombstones.nextGeneration(name);
      List<PendingPurge> waiting = pendingPurges.waitingFor(next.documentId());
      waiting.forEach(one -> removal.put(PendingPurges.delete(one)));
      generations.put(name, waiting.isEmpty() ? seen : waiting.get(0).entry().seen());
      hasNext =
          tombstones.find(name).equals(REPLACED) || pendingPurges.isAwaited(next.documentId());
      if (hasNext) {
        removal.put(LocalEditRebaser.deleteRecord(name));
      }
      name = next;
    }
    return generations;
  }

  @Override
  public void onChanged(CommitEvent change) {
    switch (change.cause()) {
      case COMMITTED -> checkIfAwaited(change.document());
      case REPAIRED, REEVALUATED -> {
        checkIfAwaited(change.document());
        local
            .name(change.document())
            .ifPresent(name -> checkIfAwaited(Tombstones.nextGeneration(name).documentId()));
        validateIfReplacedNamesMayExist(change.scope());
      }
      case DISCARDED -> validateIfReplacedNamesMayExist(change.scope());
      default -> {}
    }
  }

  private void checkIfAwaited(DocumentId generation) {
    if (pendingPurges.isAwaited(generation)) {
      generationsToCheck.add(generation);
    }
  }

  private void validateIfReplacedNamesMayExist(ScopeId scope) {
    if (tombstones.mayHaveTombstones(scope)) {
      validator.request(scope);
    }
  }

  @Override
  public void requestValidation(ScopeId scope) {
    validator.request(scope);
  }

  @Override
  public boolean isIdle() {
    return generationsToCheck.isEmpty() && validator.isIdle();
  }

  /**
   * Validation comes first, because a tombstone that is no longer valid would allow the replacement
   * of the previous generation.
   */
  @Override
  public void step(ErasureBatch batch) {
    if (!validator.isIdle()) {
      validator.step(batch);
      return;
    }
    List<DocumentId> processed = new ArrayList<>();
    List<DocumentId> replaced = new ArrayList<>();
    for (DocumentId generation : generationsToCheck.stream().limit(DOCUMENTS_PER_STEP).toList()) {
      if (processed.isEmpty() || !executor.isTimeUp()) {
        tryReplace(generation, batch).ifPresent(replaced::add);
        processed.add(generation);
      }
    }
    batch.commit(false);
    processed.forEach(generationsToCheck::remove);
    processed.forEach(pendingPurges::evictIfDone);
    replaced.forEach(this::checkIfAwaited); // The previous generation may wait for this one.
  }

  /** Replaces the previous generation by the given generation, and returns the replaced one. */
  private Optional<DocumentId> tryReplace(DocumentId generation, ErasureBatch batch) {
    List<PendingPurge> waiting = pendingPurges.waitingFor(generation);
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    DocumentName name = waiting.get(0).name();
    DocumentId id = name.documentId();
    try {
      if (tombstones.isErased(name.scope(), id) || replaceIfReady(waiting, batch)) {
        waiting.forEach(one -> batch.removal().put(PendingPurges.delete(one)));
        return Optional.of(id);
      }
    } catch (NotAllowedException _) {
      LOG.warn("{} keeps its history and its local edits until this device may write again", id);
    } catch (CorruptDataException _) {
      LOG.warn("{} keeps its history until it is repaired", id);
    } catch (StoreException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.error("{} keeps its history: local edits cannot be rebased", id, e);
    }
    return Optional.empty();
  }

  private boolean replaceIfReady(List<PendingPurge> waiting, ErasureBatch batch) {
    Optional<PendingPurge> ready = waiting.stream().filter(validator::isReady).findFirst();
    ready.ifPresent(
        one -> {
          rebaser.rebase(one.name(), one.entry().seen());
          validator.onReplaced();
          batch.removal().setTombstone(one.name(), REPLACED);
          batch.removal().remove(one.name());
          batch.publishSuccessor(one.name());
        });
    return ready.isPresent();
  }
}
