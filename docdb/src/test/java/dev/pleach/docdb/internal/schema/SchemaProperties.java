package dev.pleach.docdb.internal.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Misfit;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.WriteModel;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that combined schemas follow Boolean logic, and that a collection enforces its schema for
 * arbitrary documents.
 */
class SchemaProperties {
  @Provide
  Arbitrary<Value> schemas() {
    return schemas(2);
  }

  private static Arbitrary<Value> schemas(int depth) {
    Arbitrary<Value> leaves =
        Arbitraries.of(
                "{'type':'number'}",
                "{'type':['string','array']}",
                "{'minimum':1}",
                "{'required':['a']}",
                "{'maxProperties':1}",
                "{'minItems':1}",
                "{'uniqueItems':true}",
                "{'enum':[1,'x',null]}",
                "{'pattern':'^x'}")
            .map(json -> Json.parse(json.replace('\'', '"')));
    if (depth == 0) {
      return leaves;
    }
    Arbitrary<Value> nested = schemas(depth - 1);
    return Arbitraries.oneOf(
        leaves,
        nested.map(inner -> Value.of(Map.of("items", inner))),
        nested.map(inner -> Value.of(Map.of("additionalProperties", inner))),
        nested.map(inner -> Value.of(Map.of("properties", Value.of(Map.of("a", inner))))),
        Combinators.combine(Arbitraries.of("allOf", "anyOf", "oneOf"), nested.list().ofSize(2))
            .as((name, inner) -> Value.of(Map.of(name, Value.of(inner)))));
  }

  @Provide
  Arbitrary<Value> values() {
    return DocumentArbitraries.values(2);
  }

  @Provide
  Arbitrary<List<Document>> documents() {
    return DocumentArbitraries.documents().list().ofMinSize(1).ofMaxSize(8);
  }

  private static boolean isValid(String keyword, Object operand, Value value) {
    Schema schema = SchemaReader.read(Document.of(keyword, operand).toValue());
    boolean isValid = schema.allows(value, new Schema.ValidationContext());
    assertThat(schema.validate(value, new Schema.ValidationContext()).isEmpty()).isEqualTo(isValid);
    return isValid;
  }

  @Property
  void combinedSchemas_followBooleanLogic(
      @ForAll("schemas") Value one, @ForAll("schemas") Value other, @ForAll("values") Value value) {
    boolean first = isValid("allOf", List.of(one), value);
    boolean second = isValid("allOf", List.of(other), value);
    List<Value> both = List.of(one, other);
    assertThat(isValid("not", one, value)).isEqualTo(!first);
    assertThat(isValid("allOf", both, value)).isEqualTo(first && second);
    assertThat(isValid("anyOf", both, value)).isEqualTo(first || second);
    assertThat(isValid("oneOf", both, value)).isEqualTo(first != second);
    Document withReference = Document.of("$ref", "#/$defs/one", "$defs", Map.of("one", one));
    assertThat(
            SchemaReader.read(withReference.toValue())
                .allows(value, new Schema.ValidationContext()))
        .isEqualTo(first);
  }

  /**
   * Documents inserted before the schema was set remain. Later documents are inserted only if they
   * are valid. The list of schema violations is exact.
   */
  @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
  void collection_acceptsOnlyValidDocuments_andListsExistingViolations(
      @ForAll("schemas") Value schemaValue,
      @ForAll("documents") List<Document> early,
      @ForAll("documents") List<Document> late) {
    try (Node node = Node.isolated()) {
      Collection collection = ApiBridge.createDatabase(node.pleach()).createCollection("c");
      insert(collection, "early", early);
      Document source = Document.of(((Value.MapValue) schemaValue).entries());
      collection.setSchema(source);
      insert(collection, "late", late);
      DocumentSchema schema = new DocumentSchema(source.toValue());
      Set<Value> violatingIds = new HashSet<>();
      for (int i = 0; i < early.size(); i++) {
        if (!schema.validate(early.get(i).toValue()).isEmpty()) {
          violatingIds.add(Value.of("early" + i));
        }
      }
      long validCount =
          late.stream().filter(one -> schema.validate(one.toValue()).isEmpty()).count();
      assertThat(collection.schemaViolations())
          .extracting(Misfit::id)
          .hasSameElementsAs(violatingIds);
      assertThat(collection.countDocuments()).isEqualTo(early.size() + validCount);
    }
  }

  private static void insert(Collection collection, String name, List<Document> documents) {
    List<WriteModel> writes =
        IntStream.range(0, documents.size())
            .mapToObj(i -> WriteModel.insertOne(documents.get(i).with(Document.ID, name + i)))
            .toList();
    try {
      collection.bulkWrite(writes, BulkWriteOptions.unordered());
    } catch (BulkWriteException e) {
      assertThat(e.failures().values()).hasOnlyElementsOfType(InvalidDocumentException.class);
    }
  }
}
