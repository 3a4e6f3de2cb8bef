package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests that a cached size equals the stored rows at every moment of a commit. */
class ViewSizesTest {
  private static final byte[] VIEW = new byte[16];

  private static byte[] key(int number) {
    byte[] key = Arrays.copyOf(VIEW, 17);
    key[16] = (byte) number;
    return key;
  }

  private static Batch batch(List<IndexRow> rows) {
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  private record ObservedStore(Store inner, Runnable observer) implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      observer.run();
      CommitResult result = inner.commit(batch);
      observer.run();
      return result;
    }
  }

  @Property(tries = 300)
  void size_duringAndAfterFailingCommits_isExact(@ForAll long seed) {
    Random random = new Random(seed);
    Store store = InMemStore.create();
    ViewSizes sizes = new ViewSizes(store.indexes());
    Runnable check =
        () -> assertThat(sizes.size(VIEW)).isEqualTo(store.indexes().count("view", VIEW, key(9)));
    Store failing =
        new ObservedStore(
            store,
            () -> {
              if (random.nextBoolean()) {
                check.run();
              }
              if (random.nextInt(20) == 0) {
                throw new StoreException("the connection is lost");
              }
            });
    for (int step = 0; step < 40; step++) {
      List<IndexRow> rows =
          random
              .ints(3, 0, 6)
              .distinct()
              .mapToObj(
                  i ->
                      random.nextBoolean()
                          ? IndexRow.put("view", key(i), new byte[1])
                          : IndexRow.delete("view", key(i)))
              .toList();
      try {
        var _ = sizes.commit(failing, batch(rows));
      } catch (StoreException e) {
        assertThat(e).hasMessageContaining("lost");
      }
      check.run();
    }
  }

  @Example
  void size_afterTheFirstCall_readsNothing() {
    Store store = InMemStore.create();
    List<String> calls = new ArrayList<>();
    IndexStore indexes =
        (IndexStore)
            Proxy.newProxyInstance(
                IndexStore.class.getClassLoader(),
                new Class<?>[] {IndexStore.class},
                (proxy, method, arguments) -> {
                  calls.add(method.getName());
                  return method.invoke(store.indexes(), arguments);
                });
    ViewSizes sizes = new ViewSizes(indexes);
    for (int count = 1; count <= 2; count++) {
      var _ = sizes.commit(store, batch(List.of(IndexRow.put("view", key(count), new byte[1]))));
      calls.clear();
      assertThat(sizes.size(VIEW)).isEqualTo(count);
    }
    assertThat(calls).isEmpty();
  }
}
