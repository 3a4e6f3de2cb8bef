package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.text.Collator;
import java.util.Comparator;
import java.util.Locale;

/** Compares values, using the collation rules of a language for strings. Thread-safe. */
public final class Collation implements Comparator<Value> {
  private final Collator collator;

  public Collation(Locale language) {
    collator = Collator.getInstance(language);
    collator.setDecomposition(Collator.CANONICAL_DECOMPOSITION); // é can be one character or two
  }

  @Override
  public synchronized int compare(Value left, Value right) {
    return left instanceof Value.Text one && right instanceof Value.Text other
        ? collator.compare(one.value(), other.value())
        : DocumentOrder.INSTANCE.compare(left, right);
  }
}
