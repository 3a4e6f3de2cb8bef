package cart;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.Events;
import dev.pleach.crdt.Joined;
import dev.pleach.dag.Cid;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A shopping cart that several people edit, implemented as an observed-remove set. Removing an item
 * removes only the additions that the author has seen, so a concurrent addition remains.
 *
 * @param put every item that was ever added, by the id of the event that added it
 * @param removed the ids of the additions that were removed
 */
public record Cart(Map<Cid, String> put, Set<Cid> removed) {
  /** An op that adds or removes an item. */
  public record Op(boolean isPut, String item) {
    byte[] write() {
      return ((isPut ? "+" : "-") + item).getBytes(UTF_8);
    }

    static Op read(byte[] bytes) {
      String text = new String(bytes, UTF_8);
      if (!text.startsWith("+") && !text.startsWith("-")) {
        throw new IllegalArgumentException("not a cart op: " + text);
      }
      return new Op(text.startsWith("+"), text.substring(1));
    }
  }

  static final Crdt<Joined<Cart>, Op> CRDT =
      Crdt.ofJoin(
          new Cart(Map.of(), Set.of()),
          Cart::after,
          Cart::join,
          cart -> cart.toString().getBytes(UTF_8));

  public static final DataType<?, Cart, Op> TYPE =
      DataType.of(128, CRDT, Joined::value, Op::write, Op::read);

  /** Sorts both collections, so that equal carts have equal string forms. */
  public Cart {
    put = Collections.unmodifiableMap(new TreeMap<>(put));
    removed = Collections.unmodifiableSet(new TreeSet<>(removed));
  }

  private Cart after(Op op, Events<Op> all, int event) {
    return op.isPut()
        ? join(new Cart(Map.of(all.id(event), op.item()), Set.of()))
        : join(new Cart(Map.of(), eventsOf(op.item())));
  }

  private Cart join(Cart other) {
    Map<Cid, String> allPut = new TreeMap<>(put);
    allPut.putAll(other.put);
    Set<Cid> allRemoved = new TreeSet<>(removed);
    allRemoved.addAll(other.removed);
    return new Cart(allPut, allRemoved);
  }

  private Set<Cid> eventsOf(String item) {
    Set<Cid> events = new TreeSet<>(put.keySet());
    events.removeIf(event -> !item.equals(put.get(event)));
    return events;
  }

  /** Returns the items in the cart. */
  public Set<String> items() {
    Map<Cid, String> present = new TreeMap<>(put);
    present.keySet().removeAll(removed);
    return new TreeSet<>(present.values());
  }
}
