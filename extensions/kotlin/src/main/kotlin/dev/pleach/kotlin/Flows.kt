package dev.pleach.kotlin

import dev.pleach.docdb.ChangeEvent
import dev.pleach.docdb.ChangeListener
import dev.pleach.docdb.Collection
import dev.pleach.docdb.Database
import dev.pleach.docdb.Document
import dev.pleach.docdb.Filter
import dev.pleach.docdb.FilterLike
import dev.pleach.docdb.Find
import dev.pleach.docdb.InvalidDocumentException
import dev.pleach.docdb.InvalidQueryException
import dev.pleach.docdb.Pleach
import dev.pleach.docdb.ResultChange
import dev.pleach.docdb.ResultListener
import dev.pleach.docdb.SyncState
import dev.pleach.docdb.TypedChangeEvent
import dev.pleach.docdb.TypedCollection
import dev.pleach.docdb.TypedFind
import dev.pleach.docdb.Watch
import dev.pleach.docdb.WatchStart
import dev.pleach.docdb.internal.EventQueue
import dev.pleach.docdb.internal.PullListener
import dev.pleach.replica.Problem
import dev.pleach.replica.ReplicaClosedException
import dev.pleach.replica.ReplicaStatus
import dev.pleach.replica.internal.ApplicationWarnings
import java.util.Optional
import java.util.function.Supplier
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.channels.SendChannel
import kotlinx.coroutines.channels.awaitClose
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.buffer
import kotlinx.coroutines.flow.callbackFlow
import kotlinx.coroutines.flow.catch
import kotlinx.coroutines.flow.channelFlow
import kotlinx.coroutines.flow.distinctUntilChanged
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOn
import kotlinx.coroutines.flow.mapNotNull
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.withTimeoutOrNull

private const val PREFETCHED_EVENTS_MAX = 16

/**
 * Emits the result of a query, and then each changed result. A slow collector gets only the latest
 * result. All flows complete when [Pleach] is closed.
 *
 * If the query [fails for one document][ResultListener.failed], the flow calls [onDocumentFailure]
 * in the collector's context, and emits again after the repair of the document. The default handler
 * logs the failure. Any other failure, such as the removal of the collection, ends the flow.
 */
public fun Find.asFlow(
    onDocumentFailure: suspend (RuntimeException) -> Unit = { logFailure(it) }
): Flow<List<Document>> =
    resultFlow(onDocumentFailure) { onResult, onFailure ->
      watch(
          object : ResultListener {
            override fun changed(documents: List<Document>, changes: List<ResultChange>) =
                onResult(documents)

            override fun failed(failure: RuntimeException) = onFailure(failure)
          }
      )
    }

/** Emits the objects of a query, like the flow of a [Find]. */
public fun <T : Any> TypedFind<T>.asFlow(
    onDocumentFailure: suspend (RuntimeException) -> Unit = { logFailure(it) }
): Flow<List<T>> =
    resultFlow(onDocumentFailure) { onResult, onFailure -> watch(onResult, onFailure) }

private fun logFailure(failure: RuntimeException) =
    ApplicationWarnings.of(ResultListener::class.java).error("a live query has failed", failure)

private fun <T : Any> resultFlow(
    onDocumentFailure: suspend (RuntimeException) -> Unit,
    open: (onResult: (T) -> Unit, onFailure: (RuntimeException) -> Unit) -> Watch,
): Flow<T> {
  val results =
      watchFlow<Result<T>>(Channel.CONFLATED) { out ->
        open({ out.trySend(Result.success(it)) }) { failure ->
          if (failure is InvalidDocumentException || failure is InvalidQueryException) {
            out.trySend(Result.failure(failure))
          } else {
            out.closeWith(failure)
          }
        }
      }
  return results.mapNotNull { result ->
    result.onFailure { onDocumentFailure(it as RuntimeException) }.getOrNull()
  }
}

/**
 * Emits the events of [Collection.watch] until the collection is removed. The events wait in memory
 * for a slow collector. If unread events fill a quarter of the heap, the events of each document
 * are coalesced, and the flow fails if the coalesced events are still too large.
 */
public fun Collection.changes(
    filter: FilterLike = Filter.all(),
    start: WatchStart = WatchStart.EXISTING,
): Flow<ChangeEvent> = changeFlow { watch(filter, start, it) }

/** Emits the events of [TypedCollection.watch], like the flow of a [Collection]. */
public fun <T : Any> TypedCollection<T>.changes(
    filter: Filter = Filter.all(),
    start: WatchStart = WatchStart.EXISTING,
): Flow<TypedChangeEvent<T>> {
  val events = changeFlow { watchDocuments(filter, start, it) }
  return events.mapNotNull { toTypedEvent(it).orElse(null) }.flowOn(Dispatchers.IO)
}

/** The unread events stay in the watch, which is therefore closed only after the last event. */
private fun changeFlow(open: (ChangeListener) -> Watch): Flow<ChangeEvent> = channelFlow {
  val signals = Channel<Supplier<Optional<ChangeEvent>>>(Channel.CONFLATED)
  val reading = launch {
    for (events in signals) {
      while (true) {
        send(events.get().orElse(null) ?: break)
      }
    }
  }
  try {
    open(listenerOf(signals)).use { watch ->
      watch.onSourceClosed { signals.close() }
      reading.join()
    }
  } catch (_: ReplicaClosedException) {
    signals.close()
  }
}
    .buffer(PREFETCHED_EVENTS_MAX)
    .flowOn(Dispatchers.IO)

private fun listenerOf(signals: SendChannel<Supplier<Optional<ChangeEvent>>>): ChangeListener =
    object : PullListener {
      override fun available(events: Supplier<Optional<ChangeEvent>>) {
        signals.trySend(events)
      }

      override fun failed(failure: RuntimeException) {
        signals.closeWith(failure)
      }
    }

/** Emits the problems that occur in the background while the flow is collected. */
public fun Pleach.problems(): Flow<Problem> =
    queuedFlow({ EventQueue.Size.of(2L * it.message().length) }) { queue ->
      attachWatch(watchProblems(queue::add)::close)
    }

/** Emits the sync state, and then each change. A slow collector gets only the latest state. */
public fun Database.syncStates(): Flow<SyncState> =
    watchFlow(Channel.CONFLATED) { out -> watchSyncState { out.trySend(it) } }

/** Polls the status of the device and its peers, and emits each status that has changed. */
public fun Pleach.syncStatus(interval: Duration = 1.seconds): Flow<ReplicaStatus> {
  require(interval.isPositive()) { "the interval must be positive, got $interval" }
  return flow {
    val closed = CompletableDeferred<Unit>()
    attachWatch {}
        .use { watch ->
          watch.onSourceClosed { closed.complete(Unit) }
          while (!closed.isCompleted) {
            val status = replica().status().toCompletableFuture()
            // A closed engine may never answer.
            val handle = closed.invokeOnCompletion {
              status.completeExceptionally(ReplicaClosedException())
            }
            emit(status.await().also { handle.dispose() })
            withTimeoutOrNull(interval) { closed.await() }
          }
        }
  }
      .catch { if (it !is ReplicaClosedException) throw it }
      .distinctUntilChanged()
}

/** Fails a flow, unless its query has only coincided with [Pleach.close]. */
private fun SendChannel<*>.closeWith(failure: RuntimeException) {
  close(failure.takeUnless { it is ReplicaClosedException })
}

/**
 * Opening a watch is not interrupted, because the watch could otherwise stay open without an owner.
 */
internal fun <T> watchFlow(capacity: Int, open: (SendChannel<T>) -> Watch): Flow<T> = callbackFlow {
  val watch =
      try {
        open(channel)
      } catch (_: ReplicaClosedException) {
        channel.close()
        return@callbackFlow
      }
  watch.onSourceClosed { channel.close() }
  awaitClose(watch::close)
}
    .buffer(capacity)
    .flowOn(Dispatchers.IO)
