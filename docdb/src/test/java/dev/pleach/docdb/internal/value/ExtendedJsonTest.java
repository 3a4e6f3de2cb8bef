package dev.pleach.docdb.internal.value;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Node;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that values in MongoDB Extended JSON keep their meaning when they are parsed, stored and
 * written again.
 */
class ExtendedJsonTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'$numberInt':'42'} | 42",
        "{'$numberLong':'-9223372036854775808'} | -9223372036854775808",
        "{'$numberDouble':'42.42'} | 42.42",
        "{'$numberDouble':'-Infinity'} | {'$numberDouble':'-Infinity'}",
        "{'$numberDecimal':'12.50'} | {'$numberDecimal':'12.50'}",
        "{'$numberDecimal':'1E+3'} | {'$numberDecimal':'1E+3'}",
        "{'$numberDecimal':'-0.00'} | {'$numberDecimal':'0.00'}",
        "{'$numberDecimal':'Inf'} | {'$numberDecimal':'Infinity'}",
        "{'$numberDecimal':'-infinity'} | {'$numberDecimal':'-Infinity'}",
        "{'$numberDecimal':'+nan'} | {'$numberDecimal':'NaN'}",
        "{'$numberDecimal':'1E+6144'} | {'$numberDecimal':'1.000000000000000000000000000000000E+6144'}",
        "{'$numberDecimal':'10000000000000000000000000000000000000000'} | {'$numberDecimal':'1.000000000000000000000000000000000E+40'}",
        "{'$numberDecimal':'10E-6177'} | {'$numberDecimal':'1E-6176'}",
        "{'$numberDecimal':'0E+999999999'} | {'$numberDecimal':'0E+6111'}",
        "{'$numberDecimal':'NaN'} | {'$numberDecimal':'NaN'}",
        "{'$numberDecimal':'9.999999999999999999999999999999999E+6144'}"
            + " | {'$numberDecimal':'9.999999999999999999999999999999999E+6144'}",
        "{'$numberDecimal':'-1E-6176'} | {'$numberDecimal':'-1E-6176'}",
        "{'$date':{'$numberLong':'1565546054692'}} | {'$date':'2019-08-11T17:54:14.692Z'}",
        "{'$date':'2019-08-11T17:54:14.692Z'} | {'$date':'2019-08-11T17:54:14.692Z'}",
        "{'$date':'2019-08-11T19:54:14+02:00'} | {'$date':'2019-08-11T19:54:14+02:00'}",
        "{'$date':'2019-08-11T19:54:14.000+0200'} | {'$date':'2019-08-11T19:54:14+02:00'}",
        "{'$date':'2019-08-11'} | {'$date':'2019-08-11T00:00:00Z'}",
        "{'$date':'1969-12-31T23:59:59.999Z'} | {'$date':{'$numberLong':'-1'}}",
        "{'$date':{'$numberLong':'253402300800000'}} | {'$date':{'$numberLong':'253402300800000'}}",
        "{'$oid':'5D505646CF6D4FE581014AB2'} | {'$oid':'5d505646cf6d4fe581014ab2'}",
        "{'$uuid':'c8edabc3-f738-4ca3-b68d-ab92a91478a3'}"
            + " | {'$uuid':'c8edabc3-f738-4ca3-b68d-ab92a91478a3'}",
        "{'$binary':{'base64':'yO2rw/c4TKO2jauSqRR4ow==','subType':'04'}}"
            + " | {'$uuid':'c8edabc3-f738-4ca3-b68d-ab92a91478a3'}",
        "{'$binary':{'base64':'AQL/','subType':'00'}} | {'$bytes':'AQL/'}",
        "{'$binary':'AQL/','$type':'00'} | {'$bytes':'AQL/'}",
        "{'$type':'80','$binary':'AQL/'} | {'$binary':{'base64':'AQL/','subType':'80'}}",
        "{'$binary':{'base64':'AQL/','subType':'80'}}"
            + " | {'$binary':{'base64':'AQL/','subType':'80'}}",
        "{'$timestamp':{'t':1565545664,'i':1}} | {'$timestamp':{'i':1,'t':1565545664}}",
        "{'$regularExpression':{'pattern':'^H','options':'i'}}"
            + " | {'$regularExpression':{'options':'i','pattern':'^H'}}",
        "{'$minKey':1} | {'$minKey':1}",
        "{'$maxKey':1} | {'$maxKey':1}",
        "{'$undefined':true} | {'$undefined':true}",
        "{'$symbol':'s'} | {'$symbol':'s'}",
        "{'$code':'f()'} | {'$code':'f()'}",
        "{'$scope':{'x':1},'$code':'f()'} | {'$code':'f()','$scope':{'x':1}}",
        "{'$ref':'users','$id':{'$oid':'5d505646cf6d4fe581014ab2'}}"
            + " | {'$id':{'$oid':'5d505646cf6d4fe581014ab2'},'$ref':'users'}",
        "1234567890123456789.0 | 1234567890123456789",
        "9223372036854775807.0 | 9223372036854775807",
        "922337203685477580.7e1 | 9223372036854775807",
      })
  @Tag("long")
  void parse_validValue_isWrittenInRelaxedFormAndRoundTripsThroughTheStore(
      String input, String expected) {
    Document document = json("{'_id':1,'x':" + input + "}");
    assertThat(document)
        .hasToString("{'_id':1,'x':".concat(expected).concat("}").replace('\'', '"'));
    assertThat(Document.parse(document.toJson())).isEqualTo(document);
    assertThat(Document.of(document.fields())).isEqualTo(document);
    try (Node node = Node.isolated()) {
      Collection collection = ApiBridge.createDatabase(node.pleach()).createCollection("c");
      collection.insertOne(document);
      assertThat(collection.findById(1)).hasValue(document);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'$date':'2026-02-30T00:00:00Z'}",
        "{'$date':'2026-01-31T12:00:00'}",
        "{'$date':'yesterday'}",
        "{'$date':1.5}",
        "{'$date':'2026-01-31T12:00:00Z','x':1}",
        "{'$numberInt':'2147483648'}",
        "{'$numberLong':'9223372036854775808'}",
        "{'$numberLong':5}",
        "{'$numberDouble':'1e999'}",
        "{'$numberDecimal':'12,50'}",
        "{'$numberDecimal':'12345678901234567890123456789012345'}",
        "{'$numberDecimal':'1E+7000'}",
        "{'$numberDecimal':'1E+6145'}",
        "{'$numberDecimal':'11E-6177'}",
        "{'$numberDecimal':'Infi'}",
        "{'$numberDecimal':'1E-999999999'}",
        "{'$oid':'5d50'}",
        "{'$uuid':'1-1-1-1-1'}",
        "{'$binary':'AQL/'}",
        "{'$minKey':'1'}",
        "{'$decimal':[1,2]}",
        "92233720368547758080",
      })
  void parse_invalidValue_throwsWithThePosition(String json) {
    assertThatThrownBy(() -> json("{'x':" + json + "}"))
        .isInstanceOf(InvalidJsonException.class)
        .hasMessageContaining("line 1");
  }

  @Test
  void javaObjects_areConvertedToTypedValues() {
    Instant at = Instant.parse("2026-01-31T12:00:00.123Z");
    UUID uuid = new UUID(1, -2);
    Document document =
        Document.of("at", at.plusNanos(456_789), "price", new BigDecimal("12.50"), "key", uuid);
    assertThat(document.instant("at")).hasValue(at);
    assertThat(document.decimal("price")).hasValue(new BigDecimal("12.50"));
    assertThat(document.number("price")).hasValue(12.5);
    assertThat(document.uuid("key")).hasValue(uuid);
    assertThat(document.document("at")).isEmpty();
    assertThat(Document.of("x", 0.1).decimal("x")).hasValue(new BigDecimal("0.1"));
    assertThat(Document.of("x", Map.of("$date", "2026-01-31T12:00:00.123Z")).instant("x"))
        .hasValue(at);
    assertThatThrownBy(() -> Document.of("x", Instant.MAX))
        .isInstanceOf(InvalidDocumentException.class);
    assertThatThrownBy(() -> Document.of("x", Map.of("$oid", "5d")))
        .isInstanceOf(InvalidDocumentException.class);
  }

  @Test
  void typeOperator_acceptsMongoDbTypeNames() {
    Document document =
        json(
            "{'date':{'$date':'2026-01-31T12:00:00Z'},'decimal':{'$numberDecimal':'1'},"
                + "'objectId':{'$oid':'5d505646cf6d4fe581014ab2'},'timestamp':{'$timestamp':{'t':1,'i':1}},"
                + "'regex':{'$regularExpression':{'pattern':'a','options':''}},'object':{'a':1}}");
    document
        .fields()
        .forEach(
            (name, value) -> {
              Value.MapValue typeCondition = Document.of("$type", name).toValue();
              Filter filter = Filter.parse(Document.of(name, typeCondition));
              assertThat(filter.matches(document)).as(name).isTrue();
              assertThat(filter.matches(Document.of(name, Map.of("b", 1))))
                  .isEqualTo(name.equals("object"));
            });
  }
}
