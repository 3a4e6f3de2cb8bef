package dev.pleach.kotlin

import dev.pleach.adapter.inmem.InMemKeyStore
import dev.pleach.adapter.inmem.InMemStore
import dev.pleach.docdb.Document
import dev.pleach.docdb.Filter
import dev.pleach.docdb.Index
import dev.pleach.docdb.Pleach
import dev.pleach.docdb.PleachOptions
import dev.pleach.docdb.Sort
import dev.pleach.docdb.Update
import kotlin.time.Clock
import kotlin.time.Duration
import kotlin.time.Duration.Companion.minutes
import kotlin.time.Duration.Companion.seconds
import kotlin.time.Instant
import kotlin.uuid.Uuid
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test

data class Visit(val id: String, val at: Instant, val key: Uuid, val size: UInt)

data class Trail(val id: Uuid, val times: List<Instant>)

data class Sizes(
    val id: ULong,
    val tiny: UByte,
    val small: UShort,
    val large: ULong,
    val more: List<UInt>,
)

data class Lap(val id: String, val time: Duration, val pause: Duration? = null, val rank: Long = 0)

data class JavaLap(val id: String, val time: java.time.Duration)

/** Tests the instants, UUIDs, durations and unsigned numbers of Kotlin's standard library. */
class StandardTypesTest {
  private val keys = InMemKeyStore.create(java.util.Random(1)::nextBytes)
  private val pleach =
      Pleach.open(PleachOptions.builder(InMemStore.create(), keys).offline().build())
  private val documents = pleach.publicDatabase("test").createCollection("all")
  private val noon = Instant.parse("2026-05-01T12:00:00Z")
  private val key = Uuid.fromLongs(1, -2)
  private val formerNoon = Document.of("epochSeconds", noon.epochSeconds, "nanosecondsOfSecond", 0)
  private val formerKey = Document.of("mostSignificantBits", 1, "leastSignificantBits", -2)

  @AfterEach fun close() = pleach.close()

  @Test
  fun toDocument_storesTheFormsOfJava() {
    val stored =
        documents.typed<Visit>().mapping().toDocument(Visit("a", noon, key, UInt.MAX_VALUE))
    assertThat(stored.instant("at")).hasValue(java.time.Instant.parse("2026-05-01T12:00:00Z"))
    assertThat(stored.uuid("key")).hasValue(java.util.UUID(1, -2))
    assertThat(stored.int64("size")).hasValue(4_294_967_295)
  }

  @Test
  fun query_formsOfAnEarlierRelease_haveTheSameValues() {
    val visits = documents.typed<Visit>()
    val old = Visit("old", noon, key, 3_000_000_000u)
    val new = Visit("new", noon - 5.minutes, Uuid.NIL, 5u)
    documents.insertOne(
        Document.of("_id", "old", "at", formerNoon, "key", formerKey, "size", old.size.toInt())
    )
    visits.insertOne(new)
    for (isIndexed in listOf(false, true)) {
      if (isIndexed) {
        listOf("at", "key", "size").forEach { documents.createIndex(Index.ascending(it)) }
      }
      for (filter in
          listOf(
              Filter.gt("at", new.at),
              Filter.eq("at", noon),
              Filter.eq("key", key),
              Filter.gt("size", 5u),
              Filter.eq("size", old.size),
          )) {
        assertThat(visits.find(filter).toList()).containsExactly(old)
      }
      assertThat(visits.find(Filter.lt("size", 6u)).toList()).containsExactly(new)
      for (path in listOf("at", "key", "size")) {
        assertThat(visits.find().sort(Sort.ascending(path)).limit(2).toList())
            .containsExactly(new, old)
      }
    }
    visits.updateOne(Filter.eq("_id", "old"), Update.inc("size", 1))
    visits.updateOne(Filter.eq("_id", "old"), Update.max("size", 7u))
    visits.updateOne(Filter.eq("_id", "old"), Update.max("at", new.at))
    assertThat(visits.findById("old")).hasValue(old.copy(size = 3_000_000_001u))
    assertThatThrownBy { visits.updateMany(Filter.all(), Update.set("size", -1)) }
        .hasMessageContaining("UInt")
  }

  @Test
  fun updateOne_listInTheFormOfAnEarlierRelease_removesItsElement() {
    val trails = documents.typed<Trail>()
    documents.insertOne(Document.of("_id", java.util.UUID(1, -2), "times", listOf(formerNoon)))
    val changed = Trail(key, listOf(noon + 1.minutes, noon + 2.minutes))
    trails.updateOne(trails.findById(key).get(), changed)
    assertThat(trails.findById(key)).hasValue(changed)
  }

  @Test
  fun findById_missingInstantWithTheCurrentTimeAsItsDefault_isRefused() {
    data class Draft(val id: String, val created: Instant = Clock.System.now())
    documents.insertOne(Document.of("_id", "a"))
    assertThatThrownBy { documents.typed<Draft>().findById("a") }.hasMessageContaining("varies")
  }

  @Test
  fun unsignedNumbers_largestValues_areReadBackAndCompared() {
    val all = documents.typed<Sizes>()
    val largest =
        Sizes(
            ULong.MAX_VALUE,
            UByte.MAX_VALUE,
            UShort.MAX_VALUE,
            ULong.MAX_VALUE,
            listOf(UInt.MAX_VALUE),
        )
    all.insertOne(largest)
    assertThat(all.findById(largest.id)).hasValue(largest)
    for (path in listOf("tiny", "small", "large", "more")) {
      assertThat(all.find(Filter.gt(path, 5)).toList()).containsExactly(largest)
    }
  }

  @Test
  fun duration_keepsItsStoredForm_andItsOperandsAreConvertedOrRefused() {
    val laps = documents.typed<Lap>()
    val lap = Lap("a", 90.seconds, pause = 1.seconds)
    laps.insertOne(lap)
    assertThat(documents.findById("a").get().int64("time")).hasValue(180_000_000_000)
    for (filter in
        listOf(
            Filter.gt("time", 1.minutes),
            Filter.lt("pause", 1.minutes),
            Filter.eq("time", java.time.Duration.ofSeconds(90)),
        )) {
      assertThat(laps.find(filter).toList()).containsExactly(lap)
    }
    for (update in
        listOf(Update.inc("time", 1000), Update.set("time", 5), Update.set("rank", 1.seconds))) {
      assertThatThrownBy { laps.updateMany(Filter.all(), update) }.hasMessageContaining("Duration")
    }
    assertThat(laps.findById("a")).hasValue(lap)
  }

  @Test
  fun duration_operandForAJavaField_isConverted() {
    val laps = documents.typed<JavaLap>()
    laps.insertOne(JavaLap("a", java.time.Duration.ZERO))
    laps.updateMany(Filter.all(), Update.set("time", 90.seconds))
    assertThat(laps.findById("a").get().time).hasSeconds(90)
  }
}
