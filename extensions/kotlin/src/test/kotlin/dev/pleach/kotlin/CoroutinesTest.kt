package dev.pleach.kotlin

import dev.pleach.adapter.inmem.InMemKeyStore
import dev.pleach.adapter.inmem.InMemStore
import dev.pleach.docdb.Document
import dev.pleach.docdb.DuplicateIdException
import dev.pleach.docdb.Filter
import dev.pleach.docdb.InvalidDocumentException
import dev.pleach.docdb.Pleach
import dev.pleach.docdb.PleachOptions
import dev.pleach.docdb.QueryMemoryException
import dev.pleach.docdb.Stage
import dev.pleach.docdb.UnknownCollectionException
import dev.pleach.docdb.Watch
import dev.pleach.docdb.internal.EventQueue
import dev.pleach.docdb.internal.QueueBudget
import kotlin.time.Duration.Companion.days
import kotlin.time.Duration.Companion.milliseconds
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.consumeAsFlow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.onEach
import kotlinx.coroutines.flow.produceIn
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

data class Todo(val id: String, val title: String, val done: Boolean)

/** Tests the suspending calls and the flows. */
@Timeout(120)
class CoroutinesTest {
  private val pleach =
      Pleach.open(
          PleachOptions.builder(
                  InMemStore.create(),
                  InMemKeyStore.create(java.util.Random(1)::nextBytes),
              )
              .offline()
              .build()
      )
  private val database = pleach.publicDatabase("test")

  @AfterEach fun close() = pleach.close()

  @Test
  fun typedQuery_emitsEachResult(): Unit = runBlocking {
    val todos = pleachCall { database.createCollection("todos") }.typed<Todo>()
    val hedge = Todo("hedge", "Cut the hedge", done = false)
    todos.awaitInsertOne(hedge)
    val open: Flow<List<Todo>> = todos.find(Filter.eq("done", false)).asFlow()

    val results = open.produceIn(this)
    assertThat(results.receive()).containsExactly(hedge)
    todos.awaitUpdateOne(hedge, hedge.copy(done = true))
    assertThat(results.receive()).isEmpty()
    assertThat(todos.awaitFindById("hedge")?.done).isTrue()
    assertThat(todos.awaitFindById("other")).isNull()
    assertThrows<DuplicateIdException> { todos.awaitInsertOne(hedge) }
    results.cancel()
  }

  @Test
  fun typedQuery_unreadableDocument_reportsAndResumesAfterTheRepair(): Unit = runBlocking {
    val todos = database.createCollection("todos").typed<Todo>()
    val query = todos.find(Filter.ne("done", true))
    val failures = Channel<RuntimeException>(Channel.UNLIMITED)
    val flows = listOf(query.asFlow { failures.send(it) }, query.asFlow())
    val running = flows.map { it.produceIn(this) }.onEach { assertThat(it.receive()).isEmpty() }

    todos.documents().awaitInsertOne(Document.of("_id", "hedge", "title", "", "done", "soon"))
    assertThat(failures.receive()).hasMessageContaining("hedge")
    assertThrows<InvalidDocumentException> { query.asFlow { throw it }.first() }

    val repaired = Todo("hedge", "", done = false)
    pleachCall { todos.replaceOne(repaired) }
    running.forEach { assertThat(it.consumeAsFlow().first()).containsExactly(repaired) }
  }

  @Test
  fun query_expressionFails_reportsAndResumesAfterTheRepair(): Unit = runBlocking {
    val shares = database.createCollection("shares")
    shares.awaitInsertOne(Document.of("_id", "a", "n", 0))
    val filter = Document.parse($$"""{"$expr": {"$divide": [1, "$n"]}}""")
    val query = shares.find(Filter.parse(filter))
    val repaired = Document.of("_id", "a", "n", 1)
    val results = query.asFlow { pleachCall { shares.replaceOne(Filter.all(), repaired) } }
    assertThat(results.first()).containsExactly(repaired)
  }

  @Test
  fun syncStates_writeWithoutPeers_emitsUnsentDocument(): Unit = runBlocking {
    val notes = database.createCollection("notes")
    val states = database.syncStates().produceIn(this)
    assertThat(states.receive().unsentDocuments()).isZero()
    notes.awaitInsertOne(Document.of("_id", 1))
    val unsent = states.consumeAsFlow().first { it.unsentDocuments() == 1L }
    assertThat(unsent.isSaved()).isFalse()
    assertThat(database.awaitSyncState()).isEqualTo(unsent)
  }

  @Test
  fun changes_slowCollector_losesNoEvent(): Unit = runBlocking {
    val notes = database.createCollection("notes")
    val events = notes.changes().produceIn(this)
    database.awaitTransaction { tx ->
      tx.collection("notes").insertMany((1..200).map { Document.of("_id", it) })
    }
    assertThat((1..200).map { events.receive().id() }).doesNotHaveDuplicates()
    assertThat(notes.find().awaitList()).hasSize(200)
    events.cancel()
  }

  @Test
  fun queuedFlow_collectorStallsBeyondTheBudget_failsAndFreesTheEvents(): Unit = runBlocking {
    val budget = QueueBudget(1_000_000)
    val opened = CompletableDeferred<FlowQueue<Int>>()
    val events =
        queuedFlow<Int>({ EventQueue.Size.of(100_000) }, budget) { queue ->
          opened.complete(queue)
          queue.add(0)
          Watch {}
        }
    assertThrows<QueryMemoryException> { events.collect { repeat(20, opened.await()::add) } }
    assertThat(budget.used()).isZero()
  }

  @Test
  fun queuedFlow_isCancelled_freesTheEvents(): Unit = runBlocking {
    val budget = QueueBudget(1_000_000)
    val events =
        queuedFlow<Int>({ EventQueue.Size.of(1_000) }, budget) { queue ->
          repeat(20, queue::add)
          Watch {}
        }
    assertThat(events.first()).isZero()
    assertThat(budget.used()).isZero()
  }

  @Test
  fun changes_isCancelled_freesTheEvents(): Unit = runBlocking {
    val notes = database.createCollection("notes")
    notes.insertMany((1..200).map { Document.of("_id", it) })
    val before = QueueBudget.PROCESS.used()
    notes.changes().first()
    assertThat(QueueBudget.PROCESS.used()).isLessThanOrEqualTo(before)
  }

  @Test
  fun changes_collectionIsDroppedBeforeTheCollectorReads_emitsAllEvents(): Unit = runBlocking {
    val notes = database.createCollection("notes")
    notes.insertOne(Document.of("_id", 0))
    val events =
        notes.changes().onEach {
          if (it.after().orElse(null) == Document.of("_id", 0)) {
            notes.insertMany((1..200).map { id -> Document.of("_id", id) })
            database.dropCollectionEverywhere("notes")
          }
        }
    assertThat(events.toList().count { it.before().isEmpty }).isEqualTo(201)
  }

  @Test
  fun query_collectionIsDropped_failsTheFlow(): Unit = runBlocking {
    val flows =
        mapOf(
            "a" to database.createCollection("a").find().asFlow(),
            "b" to database.createCollection("b").typed<Todo>().find().asFlow(),
        )
    for ((name, results) in flows) {
      assertThrows<UnknownCollectionException> {
        results.collect { database.dropCollectionEverywhere(name) }
      }
    }
  }

  @Test
  fun allFlows_pleachIsClosed_complete(): Unit = runBlocking {
    val todos = database.createCollection("todos").typed<Todo>()
    todos.awaitInsertOne(Todo("a", "", false))
    val flows =
        listOf(
            todos.find().asFlow(),
            todos.changes(),
            todos.documents().find().asFlow(),
            todos.documents().changes(),
            database.syncStates(),
            pleach.syncStatus(1.days),
        )
    val problems = pleach.problems().produceIn(this)
    val running = flows.map { it.produceIn(this) }.onEach { it.receive() }
    pleach.close()
    (running + problems).forEach { it.consumeAsFlow().collect() }
    (flows + pleach.problems()).forEach { assertThat(it.toList()).isEmpty() }
  }

  @Test
  fun changes_collectionIsDropped_completes(): Unit = runBlocking {
    val todos = database.createCollection("todos").typed<Todo>()
    todos.awaitInsertOne(Todo("a", "", false))
    val running = listOf(todos.changes(), todos.documents().changes()).map { it.produceIn(this) }
    running.forEach { it.receive() }
    database.dropCollectionEverywhere("todos")
    running.forEach { assertThat(it.consumeAsFlow().toList()).isEmpty() }
  }

  @Test
  fun syncStates_databaseIsLeft_completes(): Unit = runBlocking {
    val states = database.syncStates().produceIn(this)
    states.receive()
    pleach.leaveDatabase(database.id())
    states.consumeAsFlow().collect()
    assertThat(states.receiveCatching().isClosed).isTrue()
  }

  @Test
  fun cancellation_closesTheWatch(): Unit = runBlocking {
    val closed = CompletableDeferred<Unit>()
    watchFlow<Int>(Channel.CONFLATED) { out ->
          out.trySend(1)
          Watch { closed.complete(Unit) }
        }
        .first()
    assertThat(closed.isCompleted).isTrue()
  }

  @Test
  fun cancellation_endsAWaitWithoutFailingTheParent(): Unit = runBlocking {
    val started = CompletableDeferred<Unit>()
    val job = launch {
      pleachCall {
        started.complete(Unit)
        database.awaitCollection("never", java.time.Duration.ofDays(1))
      }
    }
    started.join()
    job.cancelAndJoin()
    assertThat(job.isCancelled).isTrue()
  }

  @Test
  fun cancellation_stopsARunningQuery(): Unit = runBlocking {
    val notes = database.createCollection("notes")
    notes.awaitInsertOne(Document.of("_id", 1, "a", (1..1_000).toList()))
    val unwind = """{"#set": {"b": "#a"}}, {"#unwind": "#b"},"""
    val stages = """[${unwind.repeat(4)} {"#count": "n"}]""".replace('#', '$')
    val endless = notes.aggregate(Stage.parseAll(stages))
    assertThat(withTimeoutOrNull(100) { endless.awaitList() }).isNull()
  }

  @Test
  fun syncStatus_emitsAfterAChange(): Unit = runBlocking {
    val statuses = pleach.syncStatus(10.milliseconds).produceIn(this)
    val before = statuses.receive()
    database.createCollection("notes")
    assertThat(statuses.receive()).isNotEqualTo(before)
    statuses.cancel()
  }
}
