package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.internal.attachment.AttachmentReference;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Tests that Jackson 2 and Jackson 3 write every result type of the public API. */
@Tag("long")
@net.jqwik.api.Tag("long")
@net.jqwik.api.Tag("long")
class JacksonResultsTest {
  /** Jackson 2 with the modules and date formats of Spring Boot. */
  private static final ObjectMapper JACKSON_2 =
      new ObjectMapper()
          .registerModules(new Jdk8Module(), new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);

  private static final JsonMapper JACKSON_3 = new JsonMapper();

  /** An object, and the JSON that must be written for the object. */
  private record Sample(Object object, String json) {}

  private final Map<Type, Sample> samples = new HashMap<>();

  private void add(Class<?> type, Object object, String json) {
    samples.put(type, new Sample(object, json.replace('\'', '"')));
  }

  private void addText(Object object, String text) {
    add(object.getClass(), object, "'" + text + "'");
  }

  private void addJdkSamples() {
    add(boolean.class, true, "true");
    add(int.class, 1, "1");
    add(Integer.class, 1, "1");
    add(long.class, 2L, "2");
    add(Long.class, 2L, "2");
    add(OptionalInt.class, OptionalInt.of(4), "4");
    add(OptionalLong.class, OptionalLong.of(3), "3");
    add(Throwable.class, new IOException("full"), "{'message':'full'}");
    addText("text", "text");
    addText(Instant.EPOCH, "1970-01-01T00:00:00Z");
    addText(Duration.ofDays(30), "PT720H");
  }

  private void addPleachSamples(Database database) {
    byte[] bytes = new byte[32];
    PublicKey key = PublicKey.of(bytes);
    List.<Object>of(
            AuthorId.of(bytes), Digest.of(bytes), DocumentId.of(bytes), ScopeId.of(bytes), key)
        .forEach(id -> addText(id, "0".repeat(64)));
    Cid commit = database.createCollection("c").insertOne(Document.EMPTY).commits().get(0);
    List.of(commit, new PeerId(key), new PeerAddress("/memory/1"), new Topic("topic"))
        .forEach(id -> addText(id, id.toString()));
    addText(Role.ADMIN, "ADMIN"); // the rules of a collection refuse the lower roles
    DatabaseId id = database.id();
    addText(id, id.address());
    Invite invite = new Invite(id, List.of(), List.of(), Optional.empty(), Optional.empty());
    addText(invite, invite.link());
    add(Database.class, database, "{'name':'shop','isPrivate':false}");
    String json = "{\"price\":{\"$numberDecimal\":\"1.50\"}}";
    add(Document.class, Document.parse(json), json);
    add(Value.class, Value.of(7), "7");
    add(Value.MapValue.class, Json.parse(json), json);
    add(Collation.class, Collation.SIMPLE, "{'locale':'simple'}");
    add(
        Index.class,
        Index.text("a"),
        "{'paths':['a'],'isText':true,'collation':{'locale':'simple'}}");
    Attachment file = new Attachment(new AttachmentReference(Digest.of(bytes), bytes, 1), "a/b");
    add(Attachment.class, file, Json.write(file.toValue()));
  }

  private Sample sample(Type type) throws ReflectiveOperationException {
    if (samples.containsKey(type)) {
      return samples.get(type);
    }
    if (type instanceof ParameterizedType generic) {
      return containerSample((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
    }
    if (!(type instanceof Class<?> raw)) {
      return sample(String.class); // a type variable
    }
    if (raw.isEnum()) {
      Enum<?> constant = (Enum<?>) raw.getEnumConstants()[0];
      return new Sample(constant, '"' + constant.name() + '"');
    }
    if (raw.isSealed()) {
      return sample(raw.getPermittedSubclasses()[0]);
    }
    assertThat(raw.isRecord())
        .as("%s needs JsonConvertible and a sample, or an entry in ResultTypes.EXCLUDED", raw)
        .isTrue();
    List<Class<?>> types = new ArrayList<>();
    List<Object> arguments = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    for (RecordComponent component : raw.getRecordComponents()) {
      Sample part = sample(component.getGenericType());
      types.add(component.getType());
      arguments.add(part.object());
      fields.add('"' + component.getName() + "\":" + part.json());
    }
    Object object =
        raw.getConstructor(types.toArray(Class<?>[]::new)).newInstance(arguments.toArray());
    return new Sample(object, "{" + String.join(",", fields) + "}");
  }

  private Sample containerSample(Class<?> raw, Type[] arguments)
      throws ReflectiveOperationException {
    Sample first = sample(arguments[0]);
    if (Map.class.isAssignableFrom(raw)) {
      Sample value = sample(arguments[1]);
      return new Sample(
          new TreeMap<>(Map.of(first.object(), value.object())),
          "{\"" + first.json().replace("\"", "") + "\":" + value.json() + "}");
    }
    return switch (raw.getSimpleName()) {
      case "Optional" -> new Sample(Optional.of(first.object()), first.json());
      case "List" -> new Sample(List.of(first.object()), "[" + first.json() + "]");
      case "Set" -> new Sample(Set.of(first.object()), "[" + first.json() + "]");
      default -> sample(raw);
    };
  }

  private static List<String> write(Object object) throws IOException {
    return List.of(JACKSON_2.writeValueAsString(object), JACKSON_3.writeValueAsString(object));
  }

  /** Compares JSON. An object may have more fields, because Jackson also calls other getters. */
  private static void assertContains(String path, JsonNode actual, JsonNode expected) {
    if (expected.isObject()) {
      expected
          .fieldNames()
          .forEachRemaining(
              name -> assertContains(path + "." + name, actual.path(name), expected.get(name)));
    } else if (expected.isArray()) {
      assertContains(path + ".0", actual.path(0), expected.get(0));
    } else {
      assertThat(actual.toString()).as(path).isEqualTo(expected.toString());
    }
  }

  @Test
  void everyResultType_isWrittenWithItsContent() throws Exception {
    List<Class<?>> types = ResultTypes.find().toList();
    assertThat(types).contains(Revision.class, Conflict.class, ChangeEvent.class, PeerId.class);
    try (Pleach pleach =
        Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build())) {
      Database database = pleach.publicDatabase("shop");
      addJdkSamples();
      addPleachSamples(database);
      add(Diagnosis.class, pleach.diagnose(), "{'databases':[{'name':'shop'}]}");
      assertThat(types)
          .allSatisfy(
              type -> {
                Sample sample = sample(type);
                for (String json : write(sample.object())) {
                  assertContains(
                      type.getName(), JACKSON_2.readTree(json), JACKSON_2.readTree(sample.json()));
                }
              });
      assertThat(write(database)).containsOnly(sample(Database.class).json());
    }
  }

  @Provide
  Arbitrary<Value> values() {
    return DocumentArbitraries.values(2);
  }

  @Property
  void value_isWrittenAsInDocument(@ForAll("values") Value value) throws IOException {
    assertThat(write(value)).containsOnly(Json.write(value));
  }

  @Property(tries = 10_000)
  void date_isWrittenAsInstant(
      @ForAll @LongRange(max = 2_932_896) long day,
      @ForAll @LongRange(max = 86_399_999) long millis) {
    Instant date = Instant.EPOCH.plus(Duration.ofDays(day)).plusMillis(millis);
    assertThat(TypedValue.date(date).toJsonValue()).isEqualTo(Map.of("$date", date.toString()));
  }
}
