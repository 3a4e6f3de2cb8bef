package dev.pleach.docdb.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the version of a write rule determines whether views are rebuilt at startup. A rebuild
 * merges each document again and therefore calls the rule, so the tests detect a rebuild by
 * counting the calls.
 */
class WriteRuleVersionTest {
  private static final Index BY_PRICE = Index.of(List.of("price"));
  private static final WriteRule NO_PRICES = write -> !write.fields().contains("price");

  private final InMemNetwork network = InMemNetwork.create();
  private final AtomicInteger calls = new AtomicInteger();
  private final WriteRule allowAll =
      write -> {
        if (write.collection().equals("goods")) {
          calls.incrementAndGet();
        }
        return true;
      };
  private final Node node = new Node(network, allowAll.withVersion(1));
  private DatabaseId id;

  @BeforeEach
  void receiveDocumentFromPeer() {
    try (Node owner = new Node(network)) {
      Database database = ApiBridge.createPrivateDatabase(owner.pleach(), "Owner");
      id = database.id();
      Collection ownerGoods = database.createCollection("goods");
      ownerGoods.insertOne(Document.of("_id", "rose"));
      ownerGoods.updateOne(Filter.eq("_id", "rose"), Update.set("price", 3));
      Collection goods =
          node.pleach()
              .join(database.members().invite(InviteTerms.of(Role.READ)))
              .awaitCollection("goods", Duration.ofMinutes(1));
      Eventually.contains(goods, Document.of("_id", "rose", "price", 3));
      goods.createIndex(BY_PRICE);
    }
  }

  @AfterEach
  void close() {
    node.close();
  }

  private Collection restartWith(WriteRule rule) {
    node.pleach().close();
    calls.set(0);
    Collection goods = node.restartWithRule(rule).database(id).collection("goods");
    goods.createIndex(BY_PRICE); // Waits until the index is ready.
    return goods;
  }

  private static long countPriced(Collection goods) {
    return goods.countDocuments(Filter.eq("price", 3));
  }

  @Test
  void sameVersion_rebuildsNothing() {
    assertThat(countPriced(restartWith(allowAll.withVersion(1)))).isOne();
    assertThat(calls).hasValue(0);
  }

  @Test
  void otherVersion_appliesTheNewRule() {
    Collection goods = restartWith(NO_PRICES.withVersion(2));

    assertThat(goods.findById("rose")).contains(Document.of("_id", "rose"));
    assertThat(countPriced(goods)).isZero();
    assertThat(countPriced(restartWith(allowAll.withVersion(1)))).isOne();
  }

  @Test
  void noVersion_rebuildsAtEveryStart() {
    assertThat(countPriced(restartWith(NO_PRICES))).isZero();
    assertThat(countPriced(restartWith(allowAll))).isOne();
    assertThat(calls).hasPositiveValue();
  }
}
