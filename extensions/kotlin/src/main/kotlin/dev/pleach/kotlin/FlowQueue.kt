package dev.pleach.kotlin

import dev.pleach.docdb.Watch
import dev.pleach.docdb.internal.EventQueue
import dev.pleach.docdb.internal.QueueBudget
import java.util.concurrent.atomic.AtomicReference
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.channels.SendChannel
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow

/** Emits every event of a watch, or fails if the unread events exceed the budget. */
internal fun <T : Any> queuedFlow(
    sizeOf: (T) -> EventQueue.Size,
    budget: QueueBudget = QueueBudget.PROCESS,
    open: (FlowQueue<T>) -> Watch,
): Flow<T> = flow {
  val opened = AtomicReference<FlowQueue<T>>()
  val signals =
      watchFlow(Channel.CONFLATED) { out -> open(FlowQueue(budget, sizeOf, out).also(opened::set)) }
  try {
    signals.collect { queue ->
      while (true) {
        emit(queue.poll() ?: break)
      }
    }
  } finally {
    opened.get()?.close()
  }
}

/** Queues the events of a flow, and sends itself to the collector as a signal. Thread-safe. */
internal class FlowQueue<T : Any>(
    private val budget: QueueBudget,
    sizeOf: (T) -> EventQueue.Size,
    private val signals: SendChannel<FlowQueue<T>>,
) : EventQueue.Overflow {
  private val queue = EventQueue<T>(budget, { sizeOf(it) }, this)
  private var isClosed = false

  fun add(event: T) {
    synchronized(this) { if (!isClosed) queue.add(event) }
    signals.trySend(this)
    budget.enforce()
  }

  /** Returns null if the queue is empty, and throws if events were dropped. */
  @Synchronized
  fun poll(): T? {
    if (isClosed) throw budget.exceeded("a flow")
    return queue.poll().orElse(null)
  }

  /** Drops the unread events and all later events. */
  @Synchronized
  fun close() {
    isClosed = true
    queue.clear()
  }

  @Synchronized
  override fun abort() {
    if (queue.size() > 0) close()
  }
}
