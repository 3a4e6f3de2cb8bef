package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests sealed types as fields and as the class of a typed collection. */
class SealedMappingTest {
  sealed interface Payment {}

  record Card(String number, int cents) implements Payment {}

  record Transfer(String iban, int cents) implements Payment {}

  record Order(String id, Payment payment) {}

  sealed interface Other extends Payment {}

  record Free() implements Other {}

  record Split(List<? extends Payment> parts) implements Other {}

  enum Deferred implements Other {
    INVOICE
  }

  /** Has the structure of a Kotlin object. */
  static final class Unknown implements Other {
    static final Unknown INSTANCE = new Unknown();

    private Unknown() {}
  }

  non-sealed interface Custom extends Payment {}

  record Voucher(String code) implements Custom {}

  sealed interface Parcel {}

  record Packed(String id, int grams, List<String> items) implements Parcel {}

  record Sent(String id, int grams, List<String> items) implements Parcel {}

  record Lost(String id, List<String> items) implements Parcel {}

  private static final Mapping<Order> ORDERS = Mapping.of(Order.class);
  private static final Card CARD = new Card("42", 5);
  private static final Order ORDER = new Order("a", CARD);

  private static <T> void assertStored(Mapping<T> mapping, T object, String stored) {
    assertThat(mapping.toDocument(object)).isEqualTo(json(stored));
    assertThat(mapping.toObject(json(stored))).isEqualTo(object);
  }

  @Test
  void sealedField_everyKindOfSubtype_isReadBack() {
    assertStored(
        ORDERS,
        new Order("a", new Split(List.of(CARD, new Free(), Deferred.INVOICE, Unknown.INSTANCE))),
        "{'_id':'a','payment':{'_subtype':'Split','parts':["
            + "{'_subtype':'Card','number':'42','cents':5},"
            + "{'_subtype':'Free'},'INVOICE',{'_subtype':'Unknown'}]}}");
  }

  @Test
  void sealedType_onlyInsideContainers_isFound() {
    record Nested(Map<String, Optional<Payment[]>> all) {}
    Mapping<Nested> mapping = Mapping.of(Nested.class);
    Document stored =
        mapping.toDocument(new Nested(Map.of("k", Optional.of(new Payment[] {CARD}))));
    assertThat(mapping.toObject(stored).all().get("k").orElseThrow()).containsExactly(CARD);
  }

  @Test
  void subtype_mappingDoesNotUseSealedType_isStoredWithoutName() {
    record Wallet(Card card) {}
    String stored = "{'card':{'number':'42','cents':5}}";
    assertStored(Mapping.of(Wallet.class), new Wallet(CARD), stored);
    assertThat(ORDERS.toObject(Document.of("_id", "a", "payment", CARD))).isEqualTo(ORDER);
    assertThat(Document.of("card", CARD)).isEqualTo(json(stored));
  }

  @Test
  void converter_ofSealedTypeOrSubtype_takesPrecedence() {
    String stored = "{'_id':'a','payment':'42'}";
    assertStored(
        ORDERS.withConverter(Payment.class, String.class, one -> "42", text -> CARD),
        ORDER,
        stored);
    Mapping<Order> cards =
        ORDERS.withConverter(Card.class, String.class, Card::number, text -> CARD);
    assertStored(cards, ORDER, stored);
    assertThatThrownBy(() -> cards.toObject(json("{'payment':'INVOICE'}")))
        .hasMessageContaining("matches several subtypes");
  }

  @Test
  void withSubtype_renamesAndRegistersClasses() {
    Order voucher = new Order("a", new Voucher("x"));
    assertThatThrownBy(() -> ORDERS.toDocument(voucher)).hasMessageContaining("withSubtype");
    Mapping<Order> named = ORDERS.withSubtype(Voucher.class, "v").withSubtype(Free.class, "f");
    assertStored(named, voucher, "{'_id':'a','payment':{'_subtype':'v','code':'x'}}");
    assertStored(named, new Order("a", new Free()), "{'_id':'a','payment':{'_subtype':'f'}}");
    assertThatThrownBy(() -> named.withSubtype(Card.class, "v")).hasMessageContaining("in use");
    assertThatThrownBy(() -> ORDERS.withSubtype(Free.class, "Card").toDocument(ORDER))
        .hasMessageContaining("no unique name");
  }

  @Test
  void toObject_unknownOrMissingSubtype_namesPathAndChoices() {
    for (String payment :
        List.of("{'_subtype':'java.io.File'}", "{'_subtype':1}", "{}", "{'cents':5}", "[]", "7")) {
      assertThatThrownBy(() -> ORDERS.toObject(json("{'payment':" + payment + "}")))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContainingAll("payment._subtype", "Card", "Transfer");
    }
  }

  @Test
  void updateOne_otherWriteRemovedSharedField_restoresField() {
    try (Node node = Node.isolated()) {
      TypedCollection<Order> orders =
          ApiBridge.createDatabase(node.pleach()).createCollection("orders").as(ORDERS);
      orders.insertOne(ORDER);
      orders.updateOne(
          Filter.eq("payment._subtype", "Card"), Update.set("payment", ORDERS.toValue(new Free())));
      assertThat(orders.findById("a")).hasValue(new Order("a", new Free()));

      Order changed = new Order("a", new Transfer("DE", 5));
      orders.updateOne(ORDER, changed);
      assertThat(orders.findById("a")).hasValue(changed);
    }
  }

  @Test
  void updateOne_concurrentSubtypeChangesOfField_conflictAsWholeObjects() {
    try (NodePair pair = new NodePair()) {
      TypedCollection<Order> orders = pair.aliceCollection().as(ORDERS);
      orders.insertOne(ORDER);
      pair.sync();
      orders.updateOne(ORDER, new Order("a", new Free()));
      pair.bobCollection().as(ORDERS).updateOne(ORDER, new Order("a", new Transfer("DE", 5)));
      pair.sync();
      assertThat(orders.conflicts("a", "payment", Payment.class))
          .containsExactlyInAnyOrder(new Free(), new Transfer("DE", 5));
    }
  }

  @Test
  void updateOne_concurrentSubtypeChangesOfDocument_winnerIsComplete() {
    try (NodePair pair = new NodePair()) {
      TypedCollection<Parcel> alice = pair.aliceCollection().as(Mapping.of(Parcel.class));
      TypedCollection<Parcel> bob = pair.bobCollection().as(Mapping.of(Parcel.class));
      Packed packed = new Packed("a", 70, List.of("spade"));
      Sent sent = new Sent("a", 70, packed.items());
      Lost lost = new Lost("a", packed.items());
      alice.insertOne(packed);
      pair.sync();
      alice.replaceOne(lost);
      bob.updateOne(packed, sent);
      pair.sync();

      assertThat(alice.findById("a").orElseThrow()).isIn(sent, lost);
      assertThat(alice.conflicts("a", "_subtype", String.class)).containsOnly("Sent", "Lost");
      alice.updateOne(Filter.all(), Update.set("_subtype", "Sent"));
      assertThat(alice.findById("a")).hasValue(sent);
    }
  }
}
