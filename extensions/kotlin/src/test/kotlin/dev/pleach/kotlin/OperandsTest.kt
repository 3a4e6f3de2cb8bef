package dev.pleach.kotlin

import dev.pleach.adapter.inmem.InMemKeyStore
import dev.pleach.adapter.inmem.InMemStore
import dev.pleach.docdb.Expression.number
import dev.pleach.docdb.Filter
import dev.pleach.docdb.Pleach
import dev.pleach.docdb.PleachOptions
import dev.pleach.docdb.Sort
import dev.pleach.docdb.Update
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test

@JvmInline value class UserId(val text: String)

sealed interface State {
  data object Open : State

  data class Paid(val cents: Int) : State
}

data class Account(val id: UserId, val manager: UserId, val rank: Int, val state: State)

/** Tests Kotlin's types as operands of the Java builders. */
class OperandsTest {
  private val keys = InMemKeyStore.create(java.util.Random(1)::nextBytes)
  private val pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), keys).offline().build())
  private val accounts = pleach.publicDatabase("test").createCollection("accounts").typed<Account>()
  private val ann = Account(UserId("ann"), UserId("eve"), 1, State.Open)
  private val bob = Account(UserId("bob"), UserId("ann"), 5, State.Paid(1))

  init {
    accounts.insertMany(listOf(ann, bob))
  }

  @AfterEach fun close() = pleach.close()

  @Test
  fun filter_kotlinOperand_selectsItsObject() {
    for (filter in
        listOf(
            Filter.eq("manager", UserId("eve")),
            Filter.eq("state", State.Open),
            Filter.`in`("_id", listOf(UserId("ann"))),
            Filter.`in`("_id", arrayOf("ann", "zoe")),
            Filter.`in`("rank", 1..2),
        )) {
      assertThat(accounts.find(filter).toList()).containsExactly(ann)
    }
  }

  @Test
  fun valueClass_isAnIdAndAnOperandOfAnUpdate() {
    accounts.updateMany(Filter.all(), Update.set("manager", UserId("zoe")))
    accounts.deleteById(bob.id)
    assertThat(accounts.findById(ann.id)).hasValue(ann.copy(manager = UserId("zoe")))
    assertThat(accounts.findById(bob.id)).isEmpty()
  }

  @Test
  fun builders_importedOrPassedAsReferences_work() {
    val conditions = listOf(Filter.expr(number("rank").add(1).gt(1)), Filter.lt("rank", 9))

    val found = accounts.find(conditions.reduce(Filter::and)).sort(Sort.descending("rank"))

    assertThat(found.toList()).containsExactly(bob, ann)
  }
}
