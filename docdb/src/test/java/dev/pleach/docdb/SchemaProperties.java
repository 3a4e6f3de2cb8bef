package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.schema.DocumentSchema;
import dev.pleach.docdb.internal.schema.Schema;
import dev.pleach.docdb.internal.schema.SchemaReader;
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
    Arbitrary<Value> plain =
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
      return plain;
    }
    Arbitrary<Value> within = schemas(depth - 1);
    return Arbitraries.oneOf(
        plain,
        within.map(inner -> Value.of(Map.of("items", inner))),
        within.map(inner -> Value.of(Map.of("additionalProperties", inner))),
        within.map(inner -> Value.of(Map.of("properties", Value.of(Map.of("a", inner))))),
        Combinators.combine(Arbitraries.of("allOf", "anyOf", "oneOf"), within.list().ofSize(2))
            .as((name, inner) -> Value.of(Map.of(name, Value.of(inner)))));
  }

  @Provide
  Arbitrary<Value> values() {
    return Worlds.values(2);
  }

  @Provide
  Arbitrary<List<Document>> documents() {
    return Worlds.documents().list().ofMinSize(1).ofMaxSize(8);
  }

  private static boolean fits(String keyword, Object operand, Value value) {
    Schema schema = SchemaReader.read(Document.of(keyword, operand).toValue());
    boolean fits = schema.allows(value, new Schema.Look());
    assertThat(schema.faults(value, new Schema.Look()).isEmpty()).isEqualTo(fits);
    return fits;
  }

  @Property
  void joinedSchemas_fitAsTruthValuesSay(
      @ForAll("schemas") Value one, @ForAll("schemas") Value other, @ForAll("values") Value value) {
    boolean first = fits("allOf", List.of(one), value);
    boolean second = fits("allOf", List.of(other), value);
    List<Value> both = List.of(one, other);
    assertThat(fits("not", one, value)).isEqualTo(!first);
    assertThat(fits("allOf", both, value)).isEqualTo(first && second);
    assertThat(fits("anyOf", both, value)).isEqualTo(first || second);
    assertThat(fits("oneOf", both, value)).isEqualTo(first != second);
    Document named = Document.of("$ref", "#/$defs/one", "$defs", Map.of("one", one));
    assertThat(SchemaReader.read(named.toValue()).allows(value, new Schema.Look()))
        .isEqualTo(first);
  }

  /**
   * Documents inserted before the schema was set remain. Later documents are inserted only if they
   * are valid. The list of schema violations is exact.
   */
  @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
  void collection_takesWhatFits_andListsTheRest(
      @ForAll("schemas") Value asked,
      @ForAll("documents") List<Document> early,
      @ForAll("documents") List<Document> late) {
    try (Node node = Node.alone()) {
      Collection collection = node.pleach().createDatabase().createCollection("c");
      insert(collection, "early", early);
      Document source = Document.of(((Value.MapValue) asked).entries());
      collection.setSchema(source);
      insert(collection, "late", late);
      DocumentSchema schema = new DocumentSchema(source.toValue());
      Set<Value> misfits = new HashSet<>();
      for (int i = 0; i < early.size(); i++) {
        if (!schema.faults(early.get(i).toValue()).isEmpty()) {
          misfits.add(Value.of("early" + i));
        }
      }
      long fitting = late.stream().filter(one -> schema.faults(one.toValue()).isEmpty()).count();
      assertThat(collection.misfits()).extracting(Misfit::id).hasSameElementsAs(misfits);
      assertThat(collection.countDocuments()).isEqualTo(early.size() + fitting);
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
