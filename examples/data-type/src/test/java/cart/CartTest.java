package cart;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.Joined;
import dev.pleach.testkit.arbitraries.Change;
import dev.pleach.testkit.laws.JoinLaws;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;

/** Tests that the cart satisfies all laws of a data type. */
class CartTest extends JoinLaws<Cart, Cart.Op> {
  @Override
  protected Crdt<Joined<Cart>, Cart.Op> crdt() {
    return Cart.CRDT;
  }

  @Override
  protected Arbitrary<Change<Joined<Cart>, Cart.Op>> changes() {
    return Arbitraries.of(
            new Cart.Op(true, "milk"), new Cart.Op(false, "milk"), new Cart.Op(true, "bread"))
        .map(Change::of);
  }
}
