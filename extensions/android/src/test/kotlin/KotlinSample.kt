package dev.pleach.android.sample

import dev.pleach.docdb.Document
import dev.pleach.docdb.Mapping

data class Todo(val id: String, val quantity: Int = 1, val visible: Boolean = true)

data class Note(val id: String, val colour: String = "yellow", val author: String? = "me") {
  val label by lazy { "$id $colour" }
}

@JvmRecord data class Page(val id: String, val copies: Int = 2)

@JvmInline value class Cents(val amount: Long)

data class Bill(val id: String, val cost: Cents, val currency: String = "EUR")

enum class Size {
  SMALL,
  LARGE,
}

sealed interface Delivery {
  data class Parcel(val size: Size, val attempts: Int = 3) : Delivery

  data object Pickup : Delivery
}

data class Order(val id: String, val deliveries: Map<Size, List<Delivery>>)

/**
 * Prints the objects for documents that lack the newer fields, and the documents for the objects.
 */
fun main(arguments: Array<String>) {
  printRoundTrip(Mapping.of(Todo::class.java), "{'_id':'a'}")
  printRoundTrip(Mapping.of(Note::class.java), "{'_id':'a','author':null}")
  printRoundTrip(Mapping.of(Page::class.java), "{'_id':'a'}")
  printRoundTrip(Mapping.of(Bill::class.java), "{'_id':'a','cost':5}")
  val orders = Mapping.of(Order::class.java)
  printRoundTrip(
      if ("--find-subtypes" in arguments) orders
      else
          orders
              .withSubtype(Delivery.Parcel::class.java, "Parcel")
              .withSubtype(Delivery.Pickup::class.java, "Pickup"),
      "{'_id':'a','deliveries':{'SMALL':[{'_subtype':'Parcel','size':'LARGE'},{'_subtype':'Pickup'}]}}",
  )
}

private fun <T : Any> printRoundTrip(mapping: Mapping<T>, json: String) {
  val read = mapping.toObject(Document.parse(json.replace('\'', '"')))
  println(read)
  println(mapping.toDocument(read).toJson())
}
