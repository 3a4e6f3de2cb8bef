package dev.pleach.kotlin

import dev.pleach.adapter.inmem.InMemKeyStore
import dev.pleach.adapter.inmem.InMemStore
import dev.pleach.docdb.Invite
import dev.pleach.docdb.Pleach
import dev.pleach.docdb.PleachOptions
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancel
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

/** Tests the opening and the creation of private databases. */
@Timeout(120)
class DatabasesTest {
  private val pleach =
      Pleach.open(
          PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).offline().build()
      )
  private val links = mutableListOf<String>()

  @AfterEach fun close() = pleach.close()

  private suspend fun showUntilSaved(link: String) {
    links += link
    yield()
  }

  @Test
  fun awaitPrivateDatabase_calledAgain_opensTheDatabaseOfTheLink(): Unit = runBlocking {
    val database =
        pleach.awaitPrivateDatabase("garden", memberName = "Alice") { link -> showUntilSaved(link) }
    val again = pleach.awaitPrivateDatabase("garden", "Bob", true, ::showUntilSaved)

    assertThat(listOf(database.id(), again.id(), pleach.awaitFindDatabase("garden")?.id()))
        .containsOnly(Invite.parse(links.single()).database())
    assertThat(again.members().self().get().name()).isEqualTo("Alice")
    assertThat(again.members().isRecoverable()).isTrue()
    assertThat(again.members().hasKeyPerCollection()).isFalse()
  }

  @Test
  fun awaitPrivateDatabase_withoutHandler_hasNoRecoveryLink(): Unit = runBlocking {
    val members = pleach.awaitPrivateDatabase("garden", keyPerCollection = true).members()
    assertThat(members.isRecoverable()).isFalse()
    assertThat(members.hasKeyPerCollection()).isTrue()
  }

  @Test
  fun awaitPrivateDatabase_concurrentCalls_runOneHandlerInTheCallersContext(): Unit = runBlocking {
    val thread = Thread.currentThread()
    val calls =
        List(3) {
          async(CoroutineName("caller")) {
            pleach.awaitPrivateDatabase("garden") { link ->
              assertThat(Thread.currentThread()).isSameAs(thread)
              assertThat(currentCoroutineContext()[CoroutineName]?.name).isEqualTo("caller")
              showUntilSaved(link)
            }
          }
        }
    assertThat(calls.awaitAll().map { it.id() })
        .containsOnly(Invite.parse(links.single()).database())
  }

  @Test
  fun awaitPrivateDatabase_duringHandler_otherNamesOpenAndWaitersCancel(): Unit = runBlocking {
    pleach.awaitPrivateDatabase("garden") {
      val waiter =
          launch(start = CoroutineStart.UNDISPATCHED) { pleach.awaitPrivateDatabase("garden") }
      pleach.awaitPrivateDatabase("diary") {}
      waiter.cancelAndJoin()
    }
    assertThat(pleach.databases().map { it.members().isRecoverable() }).containsExactly(true, true)
  }

  @Test
  fun awaitPrivateDatabase_handlerIsCancelledOrThrows_storesNothing(): Unit = runBlocking {
    for (noticesCancellation in listOf(true, false)) {
      val job = launch {
        pleach.awaitPrivateDatabase("garden") {
          cancel()
          if (noticesCancellation) awaitCancellation()
        }
      }
      job.join()
    }
    assertThrows<IllegalStateException> {
      pleach.awaitPrivateDatabase("garden") { error("declined") }
    }
    assertThat(pleach.databases()).isEmpty()
    assertThat(pleach.awaitFindDatabase("garden")).isNull()

    val database = pleach.awaitPrivateDatabase("garden", onRecoveryLink = ::showUntilSaved)
    assertThat(database.id()).isEqualTo(Invite.parse(links.single()).database())
  }
}
