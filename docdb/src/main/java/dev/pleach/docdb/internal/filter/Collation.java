package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.text.Collator;
import java.util.Comparator;
import java.util.Locale;

/** The order of values with texts by the rules of a language. For any number of threads. */
public final class Collation implements Comparator<Value> {
  private final Collator collator;

  public Collation(Locale language) {
    collator = Collator.getInstance(language);
    collator.setDecomposition(Collator.CANONICAL_DECOMPOSITION); // é is one letter or two
  }

  @Override
  public synchronized int compare(Value left, Value right) {
    return left instanceof Value.Text one && right instanceof Value.Text other
        ? collator.compare(one.value(), other.value())
        : DocumentOrder.INSTANCE.compare(left, right);
  }
}
