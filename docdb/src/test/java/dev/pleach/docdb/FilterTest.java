package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.text.TextPattern;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@link Filter} parses filters, matches documents and rejects invalid filters. */
public class FilterTest {
  @ParameterizedTest(name = "{0} on {1}: {2}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{} | {'a':1} | true",
        "{'a':1} | {'a':1} | true",
        "{'a':1} | {'a':2} | false",
        "{'a':1} | {'a':'1'} | false",
        "{'a':2} | {'a':2.0} | true",
        "{'a':9007199254740993} | {'a':9007199254740992.5} | false",
        "{'a':null} | {'b':1} | true",
        "{'a':null} | {'a':null} | true",
        "{'a':null} | {'a':0} | false",
        "{'a.b':null} | {'a':{}} | true",
        "{'a.b':null} | {'a':[]} | false",
        "{'a.b':null} | {'a':[{'b':1},{}]} | true",
        "{'a':{'b':1,'c':2}} | {'a':{'c':2,'b':1}} | true",
        "{'a':{'b':1}} | {'a':{'c':2,'b':1}} | false",
        "{'a':[1,2]} | {'a':[1,2]} | true",
        "{'a':[1,2]} | {'a':[[1,2],3]} | true",
        "{'a':1} | {'a':[3,1]} | true",
        "{'a.b':1} | {'a':[{'b':2},{'b':1}]} | true",
        "{'a.0.b':1} | {'a':[{'b':2},{'b':1}]} | false",
        "{'a.1.b':1} | {'a':[{'b':2},{'b':1}]} | true",
        "{'a.1':5} | {'a':{'1':5}} | true",
        "{'a':{'$gt':1}} | {'a':2} | true",
        "{'a':{'$gt':1}} | {'a':'2'} | false",
        "{'a':{'$gt':1,'$lt':3}} | {'a':2} | true",
        "{'a':{'$gt':1,'$lt':3}} | {'a':3} | false",
        "{'a':{'$gt':1,'$lt':3}} | {'a':[0,4]} | true",
        "{'a':{'$gte':'b'}} | {'a':'b'} | true",
        "{'a':{'$lte':null}} | {} | true",
        "{'a':{'$lt':null}} | {} | false",
        "{'a':{'$ne':1}} | {'a':1} | false",
        "{'a':{'$ne':1}} | {} | true",
        "{'a':{'$ne':1}} | {'a':[1,2]} | false",
        "{'a':{'$in':[1,'x']}} | {'a':'x'} | true",
        "{'a':{'$in':[]}} | {'a':'x'} | false",
        "{'a':{'$in':[null]}} | {} | true",
        "{'a':{'$nin':[1]}} | {'a':2} | true",
        "{'a':{'$exists':true}} | {'a':null} | true",
        "{'a':{'$exists':false}} | {'a':null} | false",
        "{'a':{'$type':'string'}} | {'a':'x'} | true",
        "{'a':{'$type':['int','bool']}} | {'a':[true]} | true",
        "{'a':{'$type':'double'}} | {'a':1} | false",
        "{'a':{'$size':2}} | {'a':[1,2]} | true",
        "{'a':{'$size':2}} | {'a':[[1,2]]} | false",
        "{'a':{'$all':[1,2]}} | {'a':[2,3,1]} | true",
        "{'a':{'$all':[1,2]}} | {'a':[2,3]} | false",
        "{'a':{'$all':[]}} | {'a':[]} | false",
        "{'a':{'$elemMatch':{'$gt':1,'$lt':3}}} | {'a':[0,4]} | false",
        "{'a':{'$elemMatch':{'b':1,'c':2}}} | {'a':[{'b':1},{'c':2}]} | false",
        "{'a':{'$elemMatch':{'b':1,'c':2}}} | {'a':[{'b':1,'c':2}]} | true",
        "{'a':{'$all':[{'$elemMatch':{'b':1}},{'$elemMatch':{'b':2}}]}} | {'a':[{'b':2},{'b':1}]} |"
            + " true",
        "{'a':{'$all':[{'$elemMatch':{'b':1}},{'$elemMatch':{'b':2}}]}} | {'a':[{'b':1}]} | false",
        "{'a':{'$not':{'$gt':1}}} | {'a':1} | true",
        "{'$or':[{'a':1},{'b':1}]} | {'b':1} | true",
        "{'$and':[{'a':1},{'b':1}]} | {'b':1} | false",
        "{'$nor':[{'a':1},{'b':1}]} | {'c':1} | true",
        "{'a':{'$bytes':'AQI='}} | {'a':{'$bytes':'AQI='}} | true",
      })
  void matches(String filter, String document, boolean expected) {
    Filter parsed = Filter.parse(json(filter));
    assertThat(parsed.matches(json(document))).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0} on {1}: {2}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'a':{'$exists':1}} | {'a':null} | true",
        "{'a':{'$exists':0}} | {'a':null} | false",
        "{'a':{'$type':2}} | {'a':'x'} | true",
        "{'a':{'$type':[16,4]}} | {'a':'x'} | false",
        "{'a':{'$type':[16,4]}} | {'a':[]} | true",
        "{'a':{'$mod':[4,0]}} | {'a':12} | true",
        "{'a':{'$mod':[4,0]}} | {'a':5} | false",
        "{'a':{'$mod':[4,1]}} | {'a':[3,5]} | true",
        "{'a':{'$mod':[4,-1]}} | {'a':-5} | true",
        "{'a':{'$mod':[4,3]}} | {'a':-5} | false",
        "{'a':{'$mod':[4.9,1.5]}} | {'a':5.7} | true",
        "{'a':{'$mod':[4,0]}} | {'a':'4'} | false",
        "{'a':{'$mod':[4,0]}} | {'a':{'$numberDecimal':'4.50'}} | true",
        "{'a':{'$regularExpression':{'pattern':'^M','options':'i'}}} | {'a':'milk'} | true",
        "{'a':{'$regularExpression':{'pattern':'^M','options':''}}} | {'a':'milk'} | false",
        "{'a':{'$in':['x',{'$regularExpression':{'pattern':'^m','options':''}}]}} | {'a':'milk'} |"
            + " true",
        "{'a':{'$nin':['x',{'$regularExpression':{'pattern':'^m','options':''}}]}} | {'a':'milk'} |"
            + " false",
        "{'a':{'$not':{'$regularExpression':{'pattern':'^m','options':''}}}} | {'a':'milk'} |"
            + " false",
        "{'a':{'$regex':'^mil'}} | {'a':'milk'} | true",
        "{'a':{'$regex':'^ilk'}} | {'a':'milk'} | false",
        "{'a':{'$regex':'ILK','$options':'i'}} | {'a':['tea','milk']} | true",
        "{'a':{'$regex':'ÄPFEL','$options':'i'}} | {'a':'zwei äpfel'} | true",
        "{'a':{'$regex':'^b$'}} | {'a':'a\\nb'} | false",
        "{'a':{'$regex':'milk$'}} | {'a':'tea, milk\\n'} | true",
        "{'a':{'$regex':'milk$'}} | {'a':'milk\\n\\n'} | false",
        "{'a':{'$regex':'^(milk$)'}} | {'a':'milk\\n'} | true",
        "{'a':{'$regex':'milk[$]'}} | {'a':'milk\\n'} | false",
        "{'a':{'$regex':'(?m)^milk$'}} | {'a':'milk\\ntea'} | true",
        "{'a':{'$regex':'^b$','$options':'m'}} | {'a':'a\\nb'} | true",
        "{'a':{'$regex':'a.b'}} | {'a':'a\\nb'} | false",
        "{'a':{'$regex':'a.b','$options':'s'}} | {'a':'a\\nb'} | true",
        "{'a':{'$regex':'a b # c\\n [ c]','$options':'x'}} | {'a':'ab '} | true",
        "{'a':{'$regex':'a\\\\ b','$options':'x'}} | {'a':'ab'} | false",
        "{'a':{'$regex':'1'}} | {'a':1} | false",
        "{'a':{'$not':{'$regex':'^m','$options':'i'}}} | {'a':'Milk'} | false",
        "{'a':{'$regex':'^m','$options':'i','$ne':'Milk'}} | {'a':'Milk'} | false",
        "{'a':{'$elemMatch':{'b':{'$regex':'^m'}}}} | {'a':[{'b':'milk'}]} | true",
        "{'a':1,'$comment':'for the list'} | {'a':1} | true",
        "{'$comment':{'$any':1}} | {} | true",
      })
  void matches_regexModAndNumericTypeCodes_returnsTheExpectedResult(
      String filter, String document, boolean expected) {
    matches(filter, document, expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'$where':'sleep(1)'}",
        "{'a':{'$function':'x'}}",
        "{'a':{'$regex':1}}",
        "{'a':{'$options':'i'}}",
        "{'a':{'$regex':'a','$options':'g'}}",
        "{'a':{'$regex':'((a{100}){100}){100}'}}",
        "{'a':{'$mod':[4]}}",
        "{'a':{'$mod':[0,1]}}",
        "{'a':{'$mod':[4,0,1]}}",
        "{'a':{'$mod':['4',0]}}",
        "{'a':{'$type':6}}",
        "{'a':{'$gt':1,'b':2}}",
        "{'a':{'$in':1}}",
        "{'a':{'$size':-1}}",
        "{'a':{'$type':'text'}}",
        "{'a':{'$not':1}}",
        "{'$or':[]}",
        "{'$or':[1]}",
        "{'a..b':1}",
        "{'':1}",
        "{'a.$b':1}",
      })
  void parse_invalidOrUnsupportedFilter_throws(String filter) {
    assertThatThrownBy(() -> Filter.parse(json(filter))).isInstanceOf(InvalidQueryException.class);
  }

  @Test
  void parse_unknownOperator_reportsItAndListsTheSupportedOperators() {
    assertThatThrownBy(() -> Filter.parse(json("{'a':{'$near':'x'}}")))
        .hasMessageContaining("$near")
        .hasMessageContaining("$elemMatch");
  }

  @ParameterizedTest
  @CsvSource({"(?=a)b, lookahead", "(a)\\1, back", "a++b, possessive", "(a, missing"})
  void regex_syntaxUnsupportedByRe2_throwsAndNamesTheConstruct(
      String pattern, String expectedMessage) {
    assertThatThrownBy(() -> Filter.regex("name", pattern))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("'name'")
        .hasMessageContaining(pattern)
        .hasMessageContaining(expectedMessage);
  }

  /**
   * A backtracking engine would try every way to split the string between the two repetitions, and
   * would not finish.
   */
  @Test
  void regex_catastrophicBacktrackingPattern_finishesQuickly() {
    Document document = Document.of("a", "x".repeat(100_000));
    assertThat(Filter.regex("a", "(x+x+)+y").matches(document)).isFalse();
    assertThat(Filter.regex("a", "^(x|x|xx)*$").matches(document)).isTrue();
  }

  @Test
  void regex_length_isAcceptedAtTheLimitAndRejectedAboveIt() {
    assertThat(Filter.regex("a", "x".repeat(TextPattern.CHARS_MAX)).matches(json("{}"))).isFalse();
    assertThatThrownBy(() -> Filter.regex("a", "x".repeat(TextPattern.CHARS_MAX + 1)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("1024 characters, got 1025");
  }

  @Test
  void parse_nestedTooDeeply_throws() {
    String deep = "{'$or':[".repeat(28) + "{'a':1}" + "]}".repeat(28);
    assertThat(Filter.parse(json(deep)).matches(json("{'a':1}"))).isTrue();
    String deeper = "{'$or':[".repeat(29) + "{'a':{'$not':".repeat(5);
    String closing = "{'$gt':1}" + "}}".repeat(5) + "]}".repeat(29);
    assertThatThrownBy(() -> Filter.parse(json(deeper + closing)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void parse_tooManyConditions_throws() {
    List<Filter> many = Collections.nCopies(Filter.CONDITIONS_MAX, Filter.eq("a", 1));
    assertThat(Filter.or(many.toArray(Filter[]::new)).matches(json("{'a':1}"))).isTrue();
    List<Filter> more = Collections.nCopies(Filter.CONDITIONS_MAX + 1, Filter.eq("a", 1));
    assertThatThrownBy(() -> Filter.or(more.toArray(Filter[]::new)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("$in");
  }

  @Test
  void in_tooManyValues_throws() {
    List<Value> values = new ArrayList<>();
    for (long i = 0; i <= Filter.VALUES_MAX; i++) {
      values.add(Value.of(i));
    }
    Document filter = Document.of("a", Map.of("$in", values));
    assertThatThrownBy(() -> Filter.parse(filter)).isInstanceOf(InvalidQueryException.class);
    Document allowed = Document.of("a", Map.of("$in", values.subList(0, Filter.VALUES_MAX)));
    assertThat(Filter.parse(allowed).matches(Document.of("a", 65_535))).isTrue();
  }

  @Test
  void parse_pathTooLongOrWithTooManyParts_throws() {
    assertThatThrownBy(() -> Filter.eq("a.".repeat(500) + "a", 1))
        .isInstanceOf(InvalidQueryException.class);
    assertThatThrownBy(() -> Filter.eq("a".repeat(1_025), 1))
        .isInstanceOf(InvalidQueryException.class);
  }

  /**
   * If these operands were compared as plain values, each filter would match no document, and its
   * negation would match every document.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0000',
      value = {
        "{'a':{'$in':[{'$gt':1}]}} | {'a': {'$gt': ...}}",
        "{'a':{'$nin':[1,{'$regex':'^A'}]}} | {'a': {'$regex': ...}}",
        "{'a':{'$nin':[1,{'$near':'^A'}]}} | unknown operator $near",
        "{'a':{'$eq':{'$gt':1}}} | {'a': {'$gt': ...}}",
        "{'a':{'$ne':{'$gt':1}}} | {'a': {'$gt': ...}}",
        "{'a':{'$gt':{'$gt':1}}} | {'a': {'$gt': ...}}",
        "{'a':{'$all':[1,{'$elemMatch':{'b':1}}]}} | {'a': {'$elemMatch': ...}}",
        "{'a':{'$elemMatch':{'$ne':{'$gt':1}}}} | {'a': {'$gt': ...}}",
        "{'a':{'$elemMatch':{'b':{'c':{'$gt':1}}}}} | {'b.c': {'$gt': ...}}",
        "{'a':{'$not':{'$in':[{'$gt':1}]}}} | {'a': {'$gt': ...}}",
        "{'a':{'b':{'$gt':1}}} | {'a.b': {'$gt': ...}}",
        "{'a':[{'b':{'$gt':1}}]} | {'a.b': {'$gt': ...}}",
        "{'$nor':[{'a':{'b':[[{'$gt':1}]]}}]} | {'a.b': {'$gt': ...}}",
        "{'a':{'b.c':1}} | {'a.b.c': ...}",
        "{'a':{'$ne':{'b.c':1}}} | {'a.b.c': ...}",
      })
  void parse_operatorOrPathInsideAValue_suggestsTheCorrectForm(String filter, String remedy) {
    assertThatThrownBy(() -> Filter.parse(json(filter)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(remedy.replace('\'', '"'));
  }

  @Test
  void factoryMethods_mapWithOperatorsAsValue_throwLikeTheDocumentForm() {
    Map<String, Object> operators = Map.of("$ne", Value.NULL);
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> Filter.eq("password", operators),
            () -> Filter.ne("password", operators),
            () -> Filter.gt("password", operators),
            () -> Filter.in("password", "x", operators),
            () -> Filter.eq("user", Map.of("password", List.of(operators))))) {
      assertThatThrownBy(call)
          .isInstanceOf(InvalidQueryException.class)
          .hasMessageContaining("$ne");
    }
  }

  /** A peer or an earlier release may have stored field names that this release would reject. */
  @Test
  void eq_storedValueWithReservedFieldNames_isCompared() {
    Value reservedName = Value.of(Map.of("$old", Value.of(1L)));
    Document stored = Document.ofMerged((Value.MapValue) Value.of(Map.of("a", reservedName)));
    assertThat(Filter.eq("a", stored.get("a").orElseThrow()).matches(stored)).isTrue();
    assertThat(Filter.in("a", 1, reservedName).matches(stored)).isTrue();
    assertThat(stored.toJson()).isEqualTo("{\"a\":{\"$old\":1}}");
  }

  /**
   * A numeric path part can select a list element by index, or a field of an element by key. In
   * this document, the two alternatives repeatedly lead to the same values.
   */
  @Test
  void matches_documentWithExponentiallyManyPaths_finishesQuickly() {
    Value inner = Value.of(1L);
    for (int i = 0; i < 30; i++) {
      inner = Value.of(List.of(Value.of(Map.of("0", inner))));
    }
    Filter filter = Filter.eq("0.".repeat(44) + "0", 1);
    assertThat(filter.matches(Document.of("0", inner))).isTrue();
  }

  public static Document json(String singleQuoted) {
    return Document.parse(singleQuoted.replace('\'', '"'));
  }
}
