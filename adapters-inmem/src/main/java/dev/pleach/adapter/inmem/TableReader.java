package dev.pleach.adapter.inmem;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Implements the read interfaces of a store on top of {@link Tables}. Each call fetches the current
 * tables once.
 */
record TableReader(Supplier<Tables> currentTables) {
  HeadStore heads() {
    return new Heads(currentTables);
  }

  IndexStore indexes() {
    return new Indexes(currentTables);
  }

  StateStore states() {
    return new States(currentTables);
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Backports.rangeEquals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private record Heads(Supplier<Tables> currentTables) implements HeadStore {
    @Override
    public Frontier heads(DocumentId document) {
      return currentTables.get().heads(document);
    }

    @Override
    public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
      currentTables
          .get()
          .heads()
          .forEachFrom(
              new byte[0],
              (key, frontier) -> {
                visitor.accept(DocumentId.of(key), frontier);
                return true;
              });
    }
  }

  private record Indexes(Supplier<Tables> currentTables) implements IndexStore {
    @Override
    public Optional<byte[]> get(String index, byte[] key) {
      return currentTables.get().index(index).get(key).map(byte[]::clone);
    }

    @Override
    public void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      byte[] first = Backports.compareUnsigned(prefix, from) > 0 ? prefix : from;
      currentTables
          .get()
          .index(index)
          .forEachFrom(
              first,
              (key, value) -> startsWith(key, prefix) && visitor.test(key.clone(), value.clone()));
    }

    @Override
    public void scanDown(
        String index, byte[] before, BiPredicate<? super byte[], ? super byte[]> visitor) {
      currentTables
          .get()
          .index(index)
          .forEachBelow(before, (key, value) -> visitor.test(key.clone(), value.clone()));
    }
  }

  private record States(Supplier<Tables> currentTables) implements StateStore {
    @Override
    public Optional<byte[]> get(String name) {
      return currentTables.get().states().get(Tables.stateKey(name)).map(byte[]::clone);
    }

    @Override
    public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
      byte[] first = Tables.stateKey(prefix);
      currentTables
          .get()
          .states()
          .forEachFrom(
              first,
              (key, value) -> {
                if (!startsWith(key, first)) {
                  return false;
                }
                visitor.accept(new String(key, StandardCharsets.UTF_8), value.clone());
                return true;
              });
    }
  }
}
