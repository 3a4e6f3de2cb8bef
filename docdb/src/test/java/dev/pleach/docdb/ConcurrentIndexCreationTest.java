package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ConcurrentIndexCreationTest {
  private static final int THREADS = 4;
  private static final int ROUNDS = 30;

  @Test
  void createIndex_equalAndDifferentIndexesAtOnce_storesEachIndex() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    CyclicBarrier start = new CyclicBarrier(THREADS);
    try (Node node = Node.isolated()) {
      for (int round = 0; round < ROUNDS; round++) {
        Collection items = node.pleach().publicDatabase("shop").createCollection("items" + round);
        List<Future<?>> calls = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
          Index index = Index.ascending(thread == 0 ? "name" : "price");
          calls.add(
              threads.submit(
                  () -> {
                    start.await();
                    items.createIndex(index);
                    return index;
                  }));
        }
        for (Future<?> call : calls) {
          call.get();
        }
      }

      Database shop = node.restart().pleach().publicDatabase("shop");
      for (int round = 0; round < ROUNDS; round++) {
        assertThat(shop.collection("items" + round).indexes()).hasSize(2);
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
