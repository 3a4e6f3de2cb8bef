package dev.pleach.kotlin

import dev.pleach.docdb.Aggregation
import dev.pleach.docdb.Collection
import dev.pleach.docdb.Database
import dev.pleach.docdb.DeleteResult
import dev.pleach.docdb.Document
import dev.pleach.docdb.Filter
import dev.pleach.docdb.FilterLike
import dev.pleach.docdb.Find
import dev.pleach.docdb.InsertManyResult
import dev.pleach.docdb.InsertOneResult
import dev.pleach.docdb.Mapping
import dev.pleach.docdb.SyncState
import dev.pleach.docdb.Transaction
import dev.pleach.docdb.TransactionResult
import dev.pleach.docdb.TypedAggregation
import dev.pleach.docdb.TypedCollection
import dev.pleach.docdb.TypedFind
import dev.pleach.docdb.Update
import dev.pleach.docdb.UpdateLike
import dev.pleach.docdb.UpdateOptions
import dev.pleach.docdb.UpdateResult
import kotlin.jvm.optionals.getOrNull
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.runInterruptible

/**
 * Runs any blocking call of Pleach on [Dispatchers.IO], and suspends until the call has ended.
 *
 * Cancellation stops a query or a wait. A write that has begun runs to its end first, so a
 * cancelled write may have taken effect. A cancelled call discards its result, so open a node with
 * [openPleach].
 */
public suspend fun <T> pleachCall(call: () -> T): T =
    try {
      runInterruptible(Dispatchers.IO, call)
    } catch (e: Exception) {
      // An interrupted call can throw any exception, which would fail the parent job.
      currentCoroutineContext().ensureActive()
      throw e
    }

/**
 * Runs [Database.runInTransaction]. The function makes blocking calls, and may run several times.
 */
public suspend fun Database.awaitTransaction(function: (Transaction) -> Unit): TransactionResult =
    pleachCall {
      runInTransaction(function)
    }

/** Returns the current [Database.syncState]. Does not wait for peers. */
public suspend fun Database.awaitSyncState(): SyncState = pleachCall { syncState() }

/** Runs the query, and returns all results. */
public suspend fun Find.awaitList(): List<Document> = pleachCall { toList() }

/** Runs the query, and returns all results. */
public suspend fun <T : Any> TypedFind<T>.awaitList(): List<T> = pleachCall { toList() }

/** Runs the pipeline, and returns all results. */
public suspend fun Aggregation.awaitList(): List<Document> = pleachCall { toList() }

/** Runs the pipeline, and returns all resulting objects. */
public suspend fun <T : Any> TypedAggregation<T>.awaitList(): List<T> = pleachCall { toList() }

/** Returns the document with an id, or null. */
public suspend fun Collection.awaitFindById(id: Any): Document? = pleachCall {
  findById(id).getOrNull()
}

/** Runs [Collection.insertOne]. */
public suspend fun Collection.awaitInsertOne(document: Document): InsertOneResult = pleachCall {
  insertOne(document)
}

/** Runs [Collection.insertMany]. */
public suspend fun Collection.awaitInsertMany(documents: List<Document>): InsertManyResult =
    pleachCall {
      insertMany(documents)
    }

/** Runs [Collection.updateOne]. */
public suspend fun Collection.awaitUpdateOne(
    filter: FilterLike,
    update: UpdateLike,
    options: UpdateOptions = UpdateOptions.defaults(),
): UpdateResult = pleachCall { updateOne(filter, update, options) }

/** Runs [Collection.updateMany]. */
public suspend fun Collection.awaitUpdateMany(
    filter: FilterLike,
    update: UpdateLike,
): UpdateResult = pleachCall { updateMany(filter, update) }

/** Runs [Collection.deleteOne]. */
public suspend fun Collection.awaitDeleteOne(filter: Filter): DeleteResult = pleachCall {
  deleteOne(filter)
}

/** Runs [Collection.deleteMany]. */
public suspend fun Collection.awaitDeleteMany(filter: Filter): DeleteResult = pleachCall {
  deleteMany(filter)
}

/** Returns the object with an id, or null. */
public suspend fun <T : Any> TypedCollection<T>.awaitFindById(id: Any): T? = pleachCall {
  findById(id).getOrNull()
}

/** Runs [TypedCollection.insertOne]. */
public suspend fun <T : Any> TypedCollection<T>.awaitInsertOne(value: T): InsertOneResult =
    pleachCall {
      insertOne(value)
    }

/** Runs [TypedCollection.insertMany]. */
public suspend fun <T : Any> TypedCollection<T>.awaitInsertMany(values: List<T>): InsertManyResult =
    pleachCall {
      insertMany(values)
    }

/** Writes the fields in which a copy differs from its original. */
public suspend fun <T : Any> TypedCollection<T>.awaitUpdateOne(
    original: T,
    changed: T,
): UpdateResult = pleachCall { updateOne(original, changed) }

/** Runs [TypedCollection.updateOne]. */
public suspend fun <T : Any> TypedCollection<T>.awaitUpdateOne(
    filter: Filter,
    update: Update,
): UpdateResult = pleachCall { updateOne(filter, update) }

/** Runs [TypedCollection.updateMany]. */
public suspend fun <T : Any> TypedCollection<T>.awaitUpdateMany(
    filter: Filter,
    update: Update,
): UpdateResult = pleachCall { updateMany(filter, update) }

/** Runs [TypedCollection.deleteById]. */
public suspend fun <T : Any> TypedCollection<T>.awaitDeleteById(id: Any): DeleteResult =
    pleachCall {
      deleteById(id)
    }

/** Runs [TypedCollection.deleteMany]. */
public suspend fun <T : Any> TypedCollection<T>.awaitDeleteMany(filter: Filter): DeleteResult =
    pleachCall {
      deleteMany(filter)
    }

/** Maps the documents to objects of a class. Does not block. */
public inline fun <reified T : Any> Collection.typed(
    mapping: Mapping<T> = Mapping.of(T::class.java)
): TypedCollection<T> = `as`(mapping)
