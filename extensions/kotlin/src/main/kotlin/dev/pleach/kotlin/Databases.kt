package dev.pleach.kotlin

import dev.pleach.docdb.ApiBridge
import dev.pleach.docdb.Database
import dev.pleach.docdb.DatabaseOptions
import dev.pleach.docdb.Pleach
import java.util.WeakHashMap
import kotlin.jvm.optionals.getOrNull
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock

/**
 * Returns the private database with a local name, or creates the database, like
 * [Pleach.privateDatabase]. The [options][DatabaseOptions] apply only to a new database. Concurrent
 * calls of this function with one name wait for the first call, and return the same database.
 *
 * @param onRecoveryLink receives the recovery link in the caller's context, before the database is
 *   stored, and should return only when the user has saved the link. If the handler throws or is
 *   cancelled, nothing is stored. The link that the handler has received last is the valid link.
 *   The handler must not open the same name. Without a handler, the database has no recovery link.
 * @throws IllegalStateException if a public database has the name, or if another database receives
 *   the name while the handler runs
 */
public suspend fun Pleach.awaitPrivateDatabase(
    name: String,
    memberName: String = "",
    keyPerCollection: Boolean = false,
    onRecoveryLink: (suspend (String) -> Unit)? = null,
): Database {
  val options =
      DatabaseOptions.defaults().withMemberName(memberName).withKeyPerCollection(keyPerCollection)
  return mutexFor(name).withLock {
    if (onRecoveryLink == null) pleachCall { privateDatabase(name, options) }
    else openOrCreateRecoverable(name, options, onRecoveryLink)
  }
}

/** Returns the database with a local name, or null. Never creates a database. */
public suspend fun Pleach.awaitFindDatabase(name: String): Database? = pleachCall {
  findDatabase(name).getOrNull()
}

/** Runs the steps of the Java method separately, so that no thread waits for the user. */
private suspend fun Pleach.openOrCreateRecoverable(
    name: String,
    options: DatabaseOptions,
    onRecoveryLink: suspend (String) -> Unit,
): Database {
  var database = pleachCall { ApiBridge.openPrivateDatabase(this, name) }
  while (!database.isPresent) {
    val draft = pleachCall { ApiBridge.preparePrivateDatabase(this, options) }
    onRecoveryLink(draft.recoveryInvite().link())
    database = pleachCall {
      ApiBridge.storePrivateDatabase(this, name, draft.genesis(), draft.author())
    }
  }
  return database.get()
}

/** Prevents two coroutines from handing out different recovery links for one name. */
private val mutexes = WeakHashMap<Pleach, MutableMap<String, Mutex>>()

private fun Pleach.mutexFor(name: String): Mutex =
    synchronized(mutexes) { mutexes.getOrPut(this) { HashMap() }.getOrPut(name) { Mutex() } }
