package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests calls on documents whose objects differ from the stored values, or cannot be evaluated. */
class StoredAndShownValuesTest {
  record Post(String id, String title, String slug, int views) {
    Post {
      slug = slug == null ? title.toLowerCase(Locale.ROOT) : slug;
    }
  }

  record Blog(String id, Post pinned, List<Post> posts) {}

  record Labeled(String id, String title, String label) {}

  private final Node node = Node.isolated();
  private final Collection stored = ApiBridge.createDatabase(node.pleach()).createCollection("c");

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void save_absentFieldIsComputedFromAChangedField_storesOnlyThatField() {
    TypedCollection<Post> posts = stored.as(Mapping.of(Post.class));
    List.of("a", "b", "c").forEach(id -> stored.insertOne(Document.of("_id", id, "title", "Hi")));
    posts.updateOne(posts.findById("a").orElseThrow(), new Post("a", "New", "hi", 0));
    posts.replaceOne(new Post("b", "New", "hi", 0));
    posts.replaceOne(new Post("c", "Hi", "hi", 1));
    assertThat(stored.find().toList())
        .containsExactly(
            json("{'_id':'a','title':'New','slug':'hi'}"),
            json("{'_id':'b','title':'New','slug':'hi'}"),
            json("{'_id':'c','title':'Hi','views':1}"));
  }

  @Test
  void save_computedFieldOfANestedObjectOrAnElement_keepsItsValue() {
    TypedCollection<Blog> blogs = stored.as(Mapping.of(Blog.class));
    stored.insertOne(json("{'_id':'a','pinned':{'title':'Hi'},'posts':[{'id':'p','title':'Hi'}]}"));
    Blog changed =
        new Blog("a", new Post(null, "New", "hi", 0), List.of(new Post("p", "New", "hi", 0)));
    blogs.updateOne(blogs.findById("a").orElseThrow(), changed);
    assertThat(blogs.findById("a")).hasValue(changed);
  }

  @Test
  void save_fieldThatALiftComputes_keepsItsValue() {
    TypedCollection<Labeled> labeled =
        stored.as(
            Mapping.of(Labeled.class)
                .withLift(
                    one -> one.with("label", one.text("label").or(() -> one.text("title"))),
                    one -> one));
    stored.insertOne(json("{'_id':'a','title':'x'}"));
    labeled.replaceOne(new Labeled("a", "y", "x"));
    assertThat(labeled.findById("a")).hasValue(new Labeled("a", "y", "x"));
  }

  @Test
  void update_listThatIsStoredAsNull_startsWithTheEmptyList() {
    record Job(String id, List<String> tags) {}
    TypedCollection<Job> jobs =
        stored.as(Mapping.of(Job.class).withDefault("tags", List.of("open")));
    List.of("a", "b", "c").forEach(id -> jobs.insertOne(new Job(id, null)));
    jobs.updateOne(Filter.eq("id", "a"), Update.push("tags", "x"));
    jobs.updateOne(Filter.eq("id", "b"), Update.addToSet("tags", "y"));
    jobs.updateOne(Filter.eq("id", "c"), Update.pull("tags", "z"));
    assertThat(jobs.find().stream().map(Job::tags))
        .containsExactly(List.of("x"), List.of("y"), List.of());
  }

  @Test
  void query_upcastFailsForADocument_failsAndNamesTheDocument() {
    record Person(String id, String last, int visits) {}
    TypedCollection<Person> people =
        stored.as(
            Mapping.of(Person.class)
                .withLift(
                    one ->
                        one.without("name")
                            .with("last", one.text("name").orElseThrow().split(" ")[1]),
                    one -> one.without("last").with("name", "? " + one.text("last").orElse(""))));
    stored.insertMany(
        List.of(json("{'_id':'a','name':'? Lee'}"), json("{'_id':'c','name':'Cher'}")));
    Filter others = Filter.ne("last", "Cher");
    Sort byName = Sort.descending("last");
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> people.find(Filter.eq("last", "Cher")).toList(),
            () -> people.find().sort(byName).first(),
            () -> people.deleteMany(others))) {
      assertThatThrownBy(call).hasMessageContaining("the upcast fails for the document \"c\"");
    }
    Person lee = new Person("a", "Lee", 0);
    assertThat(people.find(others).skipUnreadable().toList()).containsExactly(lee);
    assertThat(people.find().sort(byName).skipUnreadable().toList()).containsExactly(lee);

    people.updateOne(Filter.eq("id", "c"), Update.inc("visits", 1));
    assertThat(stored.findById("c")).hasValue(json("{'_id':'c','name':'Cher','visits':1}"));
    assertThat(people.deleteById("c").deletedCount()).isEqualTo(1);
  }

  @Test
  void find_failingExpression_namesTheDocumentOnce() {
    stored.insertOne(json("{'_id':'z','y':0}"));
    assertThatThrownBy(() -> stored.find(json("{'$expr':{'$divide':[4,'$y']}}")).toList())
        .hasMessageStartingWith("$expr fails for the document \"z\": $divide");
  }
}
