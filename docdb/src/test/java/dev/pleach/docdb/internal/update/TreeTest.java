package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Update;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests trees in documents, including concurrent edits of one tree by two peers. */
@Tag("long")
class TreeTest {
  private final NodePair pair = new NodePair();
  private final Collection boards = pair.aliceCollection();
  private final Collection bobBoards = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static void update(Collection collection, String update) {
    assertThat(collection.updateOne(json("{'_id':'home'}"), json(update)).modifiedCount())
        .isEqualTo(1);
  }

  private static Value cards(Collection collection) {
    return collection.findById("home").orElseThrow().get("cards").orElseThrow();
  }

  private static Value parseNodes(String nodes) {
    return json("{'cards':" + nodes + "}").get("cards").orElseThrow();
  }

  @Test
  void addNode_positionRefersToNewNodeItself_throws() {
    try (Node isolatedNode = Node.isolated()) {
      Collection localCollection =
          ApiBridge.createDatabase(isolatedNode.pleach()).createCollection("own");
      localCollection.insertOne(Document.of("_id", "a"));
      for (TreePlace place : List.of(TreePlace.before("x"), TreePlace.into("x"))) {
        Update update = Update.addNode("tree", Document.of("_id", "x"), place);
        assertThatThrownBy(() -> localCollection.updateOne(Filter.all(), update))
            .isInstanceOf(InvalidQueryException.class)
            .hasMessageContaining("no node 'x'");
      }
    }
  }

  @Test
  void boardExampleFromDocs_producesExpectedTree() {
    boards.insertOne(Document.of("_id", "home"));
    Filter home = Filter.eq("_id", "home");

    Document later = Document.of("_id", "later").with("title", "Later");
    Document hedge = Document.of("_id", "hedge").with("title", "Cut the hedge");
    boards.updateOne(home, Update.addNode("cards", later, TreePlace.top()));
    boards.updateOne(home, Update.addNode("cards", hedge, TreePlace.into("later")));

    boards.updateOne(home, Update.inc("cards.hedge.hours", 2));
    boards.updateOne(home, Update.moveNode("cards", "hedge", TreePlace.before("later")));
    boards.updateOne(home, Update.unset("cards.later")); // with all that is in it

    assertThat(cards(boards))
        .isEqualTo(parseNodes("[{'_id':'hedge','title':'Cut the hedge','hours':2,'children':[]}]"));
  }

  @Test
  void moveNode_concurrentMoves_createNoDuplicatesOrCycles() {
    boards.insertOne(json("{'_id':'home'}"));
    update(
        boards,
        "{'$addNode':{'cards':{'$node':{'_id':'a','children':["
            + "{'_id':'b','n':1,'children':[{'_id':'c'}]},{'_id':'d'}]}}}}");
    pair.sync();
    update(boards, "{'$moveNode':{'cards':{'$node':'b','$into':'d'}}}");
    update(bobBoards, "{'$moveNode':{'cards':{'$node':'d','$into':'c'}}}");
    update(bobBoards, "{'$inc':{'cards.b.n':1}}");
    update(boards, "{'$max':{'cards.b.n':7},'$set':{'cards.d.title':'D'}}");
    pair.sync();
    String one = "{'_id':'c','children':[{'_id':'d','title':'D','children':[]}]}";
    String c = "{'_id':'c','children':[]}";
    assertThat(cards(bobBoards))
        .isEqualTo(cards(boards))
        .isIn(
            parseNodes("[{'_id':'a','children':[{'_id':'b','n':8,'children':[" + one + "]}]}]"),
            parseNodes(
                "[{'_id':'a','children':[{'_id':'d','title':'D','children':["
                    + "{'_id':'b','n':8,'children':["
                    + c
                    + "]}]}]}]"));
  }

  @Test
  void rename_fieldContainsTree_throwsAndNamesRemedy() {
    boards.insertOne(json("{'_id':'home'}"));
    update(boards, "{'$addNode':{'of.cards':{'$node':{'_id':'a'}}}}");
    assertThatThrownBy(() -> update(boards, "{'$rename':{'of':'mine'}}"))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("of.cards")
        .hasMessageContaining("$addNode");
  }

  @Test
  void deleteNode_concurrentEditOfChild_keepsEditedChildAndItsParent() {
    boards.insertOne(json("{'_id':'home'}"));
    update(
        boards,
        "{'$addNode':{'cards':{'$node':{'_id':'a','x':1,'children':[{'_id':'b'},{'_id':'c'}]}}}}");
    pair.sync();
    update(boards, "{'$unset':{'cards.a':''}}");
    update(bobBoards, "{'$set':{'cards.b.done':true}}");
    pair.sync();
    assertThat(cards(bobBoards))
        .isEqualTo(
            parseNodes("[{'_id':'a','x':1,'children':[{'_id':'b','done':true,'children':[]}]}]"));
  }

  @Test
  void max_numericNodeId_comparesWithNodeOfThatId() {
    boards.insertOne(json("{'_id':'home'}"));
    update(boards, "{'$addNode':{'cards':{'$node':{'_id':'1','best':9}}}}");
    update(boards, "{'$addNode':{'cards':{'$node':{'_id':'0','best':1}}}}");
    assertThat(
            boards
                .updateOne(json("{'_id':'home'}"), json("{'$max':{'cards.1.best':5}}"))
                .modifiedCount())
        .isZero();
    update(boards, "{'$max':{'cards.0.best':5}}");
    assertThat(cards(boards))
        .isEqualTo(
            parseNodes("[{'_id':'1','best':9,'children':[]},{'_id':'0','best':5,'children':[]}]"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'$addNode':{'cards':{'$node':{'title':'x'}}}}",
        "{'$addNode':{'cards':{'$node':{'_id':'a.b'}}}}",
        "{'$addNode':{'cards':{'$node':{'_id':'x'},'$into':'nobody'}}}",
        "{'$addNode':{'cards':{'$node':{'_id':'x'},'$under':'a'}}}",
        "{'$addNode':{'cards':{'$node':{'_id':'a'}}}}",
        "{'$addNode':{'title':{'$node':{'_id':'x'}}}}",
        "{'$moveNode':{'cards':{'$node':'a','$into':'a'}}}",
        "{'$moveNode':{'cards':'a'}}",
        "{'$set':{'cards.nobody.title':'x'}}",
        "{'$set':{'cards.a.children':[]}}",
        "{'$push':{'cards':{'_id':'x'}}}"
      })
  void invalidTreeUpdate_throwsWithReason(String update) {
    boards.insertOne(json("{'_id':'home','title':'Home'}"));
    update(boards, "{'$addNode':{'cards':{'$node':{'_id':'a'}}}}");
    assertThatThrownBy(() -> boards.updateOne(json("{'_id':'home'}"), json(update)))
        .isInstanceOf(InvalidQueryException.class)
        .message()
        .matches(
            message -> message.matches(".*(node|TREE|REGISTER|_id|itself).*"), "states the reason");
    assertThat(cards(boards)).isEqualTo(parseNodes("[{'_id':'a','children':[]}]"));
  }
}
