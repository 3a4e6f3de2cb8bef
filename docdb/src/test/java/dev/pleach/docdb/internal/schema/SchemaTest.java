package dev.pleach.docdb.internal.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which values each schema keyword accepts and rejects, according to JSON Schema 2020-12. */
class SchemaTest {
  private static String errors(String schema, Object value) {
    Value.MapValue rootSchema = json("{'properties':{'v':" + schema + "}}");
    return ValidationError.summarize(
        new DocumentSchema(rootSchema).validate(Document.of("v", value).toValue()));
  }

  private static Value.MapValue json(String singleQuoted) {
    return Document.parse(singleQuoted.replace('\'', '"')).toValue();
  }

  private static Value value(String json) {
    return Json.parse(json.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // schema | valid value | invalid value
        "{'type':'integer'} | 1 | 1.5",
        "{'type':'number'} | 1.5 | '1'",
        "{'type':['string','null']} | null | 1",
        "{'type':'object'} | {} | []",
        "{'type':'array'} | [] | {}",
        "{'type':'boolean'} | false | 0",
        "{'bsonType':'double'} | 1.5 | 1",
        "{'enum':[1,'a',null]} | 'a' | 'b'",
        "{'const':{'a':[1.0]}} | {'a':[1]} | {'a':[2]}",
        "{'minimum':0.5} | 0.5 | 0.4",
        "{'maximum':2} | 2.0 | 3",
        "{'exclusiveMinimum':0} | 0.1 | 0",
        "{'exclusiveMaximum':0} | -1 | 0",
        "{'multipleOf':0.01} | 4.02 | 4.025",
        "{'minLength':2} | '\uD83D\uDE00a' | '\uD83D\uDE00'",
        "{'maxLength':1} | '\uD83D\uDE00' | 'ab'",
        "{'pattern':'b+'} | 'abc' | 'ac'",
        "{'minItems':1} | [1] | []",
        "{'maxItems':1} | 'ab' | [1,2]",
        "{'uniqueItems':true} | [1,2,'1'] | [1,2,1.0]",
        "{'items':{'type':'integer'}} | [1,2] | [1,'2']",
        "{'prefixItems':[{'const':1}],'items':false} | [1] | [1,2]",
        "{'contains':{'const':1}} | [2,1] | [2]",
        "{'contains':{'const':1},'minContains':0,'maxContains':1} | [] | [1,1]",
        "{'required':['a']} | {'a':null} | {'b':1}",
        "{'properties':{'a':{'type':'string'}}} | {'b':1} | {'a':1}",
        "{'patternProperties':{'^x':{'type':'string'}}} | {'y':1} | {'ax':2,'xa':1}",
        "{'properties':{'a':true},'patternProperties':{'^x':true},'additionalProperties':false}"
            + " | {'a':1,'xa':1} | {'ax':2}",
        "{'propertyNames':{'maxLength':1}} | {'a':1} | {'ab':1}",
        "{'minProperties':1} | {'a':1} | {}",
        "{'maxProperties':1} | {'a':1} | {'a':1,'b':1}",
        "{'dependentRequired':{'a':['b']}} | {'b':1} | {'a':1}",
        "{'dependentSchemas':{'a':{'maxProperties':1}}} | {'c':1,'b':1} | {'a':1,'b':1}",
        "{'allOf':[{'minimum':1},{'maximum':3}]} | 2 | 4",
        "{'anyOf':[{'minimum':3},{'maximum':1}]} | 4 | 2",
        "{'oneOf':[{'minimum':3},{'maximum':4}]} | 5 | 3",
        "{'not':{'type':'string'}} | 1 | 'a'",
        "{'if':{'required':['a']},'then':{'required':['b']},'else':{'required':['c']}}"
            + " | {'a':1,'b':1} | {'b':1}",
        "{'format':'date'} | '2024-02-29' | '2023-02-29'",
        "{'format':'date-time'} | '2024-02-29t12:00:00.5+01:00' | '2024-02-29T12:00:00'",
        "{'format':'time'} | '23:59:60Z' | '12:59:60Z'",
        "{'format':'uuid'} | 'c8edabc3-f738-4ca3-b68d-ab92a91478a3' | 'c8edabc3'",
        "{'format':'email'} | 'anna@example.org' | 'anna'",
      })
  void keyword_acceptsValidValueAndRejectsInvalidValue(
      String schema, String valid, String invalid) {
    assertThat(errors(schema, value(valid))).isEmpty();
    assertThat(errors(schema, value(invalid))).startsWith("'v").contains(": expected ");
  }

  @Test
  void errorMessage_containsPathExpectationAndActualValue() {
    assertThat(errors("{'items':{'properties':{'n':{'minimum':0}}}}", value("[{},{'n':-3}]")))
        .isEqualTo("'v.1.n': expected at least 0, got -3");
    assertThat(errors("{'required':['a']}", value("{}")))
        .isEqualTo("'v.a': expected a value, got nothing");
    assertThat(errors("{'anyOf':[{'type':'string'},{'required':['a']}]}", value("{}")))
        .isEqualTo("'v': expected type string, or a value at 'a', got {}");
    assertThat(errors("{'items':{'type':'string'}}", value("[1,2,3,4,5]")))
        .endsWith("; and 2 more");
  }

  @Test
  void annotations_doNotConstrainValues() {
    assertThat(errors("{'format':'mine','x-a':1,'description':'any','default':2}", "a")).isEmpty();
  }

  @Test
  void typedValues_areValidatedInTheirJsonForm() {
    assertThat(errors("{'type':'string','format':'date-time'}", Instant.EPOCH)).isEmpty();
    assertThat(errors("{'type':'string','format':'date'}", LocalDate.EPOCH)).isEmpty();
    assertThat(errors("{'format':'date'}", Instant.ofEpochSecond(1))).isNotEmpty();
    assertThat(errors("{'format':'uuid','minLength':36}", new UUID(1, 2))).isEmpty();
    assertThat(errors("{'type':'string','const':'AQ=='}", new byte[] {1})).isEmpty();
    assertThat(errors("{'type':'string'}", Cid.ofRaw(new byte[0]))).isEmpty();
    assertThat(errors("{'pattern':'^0{24}$'}", TypedValue.objectId(new byte[12]))).isEmpty();
    assertThat(errors("{'type':'integer','maximum':12}", new BigDecimal("12.00"))).isEmpty();
    assertThat(errors("{'type':'integer'}", new BigDecimal("12.50"))).isNotEmpty();
    assertThat(errors("{'type':'object'}", Instant.EPOCH)).isNotEmpty();
    assertThat(errors("{'bsonType':'date'}", Instant.EPOCH)).isEmpty();
    assertThat(errors("{'bsonType':'date'}", "1970-01-01T00:00:00Z")).isNotEmpty();
  }

  @Test
  void ref_pointerIntoRootSchema_isResolved() {
    Value.MapValue tree =
        json(
            "{'$ref':'#/$defs/a~1%20node','$defs':{'a/ node':{'required':['n'],"
                + "'properties':{'of':{'items':{'$ref':'#'}}}}}}");
    DocumentSchema schema = new DocumentSchema(tree);
    assertThat(schema.validate(json("{'n':1,'of':[{'n':2,'of':[]}]}"))).isEmpty();
    assertThat(schema.validate(json("{'n':1,'of':[{'n':2,'of':[{}]}]}")))
        .hasToString("['of.0.of.0.n': expected a value, got nothing]");
  }

  /**
   * Checks that results are cached. Without the cache, each level of the document would double the
   * work.
   */
  @Test
  void ref_recursiveInTwoPlaces_takesLinearTime() {
    DocumentSchema schema =
        new DocumentSchema(
            json(
                "{'anyOf':[{'properties':{'a':{'$ref':'#'}},'required':['x']},"
                    + "{'properties':{'a':{'$ref':'#'}}},{'$ref':'#'}]}"));
    Document deep = Document.EMPTY;
    for (int i = 0; i < Document.NESTING_MAX; i++) {
      deep = Document.of("a", deep);
    }
    assertThat(schema.validate(deep.toValue())).isEmpty();
  }

  @Test
  void id_isValidatedOnlyIfSchemaMentionsIt() {
    Value.MapValue document = Document.of("_id", 1).toValue();
    assertThat(new DocumentSchema(json("{'additionalProperties':false}")).validate(document))
        .isEmpty();
    assertThat(
            new DocumentSchema(json("{'properties':{'_id':{'type':'string'}}}")).validate(document))
        .hasToString("['_id': expected type string, got 1]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'requierd':['a']} | 'requierd' is not supported",
        "{'$jsonSchema':{}} | write the schema without the $jsonSchema wrapper",
        "{'properties':{'a':{'unevaluatedProperties':false}}} | at #/properties/a: ",
        "{'type':'text'} | string",
        "{'required':true} | required takes a list, got true",
        "{'exclusiveMinimum':true} | exclusiveMinimum takes a number",
        "{'items':[{}]} | prefixItems",
        "{'minLength':-1} | a non-negative integer",
        "{'multipleOf':0} | greater than 0",
        "{'pattern':'(?=a)'} | no lookahead",
        "{'anyOf':[]} | at least one schema",
        "{'properties':{'a':'string'}} | a schema must be an object",
        "{'$ref':'#/$defs/b'} | which does not exist",
        "{'$ref':'other.json'} | within this one",
      })
  void invalidSchema_isRejectedWithLocationAndReason(String schema, String message) {
    assertThatThrownBy(() -> new DocumentSchema(json(schema)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(message);
  }
}
