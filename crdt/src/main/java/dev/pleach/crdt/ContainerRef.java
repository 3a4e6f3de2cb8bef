package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.DecimalIncrements;
import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a container in a payload. The reference is either the root of the document, or a
 * child of another container that is identified by a key or by the op that inserted a list element.
 * A container exists as soon as an op refers to it, so no op is needed to create a container.
 *
 * <p>Immutable. Instances are compared by content.
 */
public final class ContainerRef {
  /**
   * The maximum depth of a container below the root. A payload that refers to a deeper container is
   * invalid and has no effect.
   */
  public static final int DEPTH_MAX = 64;

  /** The root container of the document. */
  public static final ContainerRef ROOT =
      new ContainerRef(Optional.empty(), Optional.empty(), Optional.empty(), 0, 0);

  private final Optional<ContainerRef> parent;
  private final Optional<Value> key;
  private final Optional<OpRef> element;
  private final int type;
  private final int depth;
  private final int hash;

  private ContainerRef(
      Optional<ContainerRef> parent,
      Optional<Value> key,
      Optional<OpRef> element,
      int type,
      int depth) {
    if (type < 0 || type > ContainerType.NUMBER_MAX) {
      throw new IllegalArgumentException("container type " + type + ", must be 0..255");
    }
    if (depth > DEPTH_MAX) {
      throw new IllegalArgumentException("containers are nested deeper than " + DEPTH_MAX);
    }
    this.parent = parent;
    this.key = key;
    this.element = element;
    this.type = type;
    this.depth = depth;
    this.hash = ((parent.hashCode() * 31 + key.hashCode()) * 31 + element.hashCode()) * 31 + type;
  }

  /** Returns a reference to the child of this map under a string key. */
  public ContainerRef child(String key, ContainerType type) {
    return child(Value.of(key), type.number());
  }

  /**
   * Returns a reference to the child under any scalar key. The type number may be unknown to this
   * release.
   *
   * @throws IllegalArgumentException if the key is a list or map, or if the depth exceeds {@link
   *     #DEPTH_MAX}
   */
  public ContainerRef child(Value key, int type) {
    if (key.kind() == Value.Kind.LIST || key.kind() == Value.Kind.MAP) {
      throw new IllegalArgumentException("a key must be a scalar");
    }
    return new ContainerRef(Optional.of(this), Optional.of(key), Optional.empty(), type, depth + 1);
  }

  /** Returns a reference to the child in the list element that the given op inserted. */
  public ContainerRef child(OpRef element, int type) {
    return new ContainerRef(
        Optional.of(this), Optional.empty(), Optional.of(element), type, depth + 1);
  }

  /** Returns the parent container, or an empty optional for the root. */
  public Optional<ContainerRef> parent() {
    return parent;
  }

  /** Returns the key, or an empty optional for the root and for children of list elements. */
  public Optional<Value> key() {
    return key;
  }

  /**
   * Returns the op that inserted the list element, or an empty optional for the root and for
   * children under keys.
   */
  public Optional<OpRef> element() {
    return element;
  }

  /**
   * Returns the type number. The result is 0 for the root, whose type is determined by the document
   * name.
   */
  public int type() {
    return type;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof ContainerRef that && equalTo(that));
  }

  /** Compares the references recursively. Recursion is safe because the depth is at most 64. */
  private boolean equalTo(ContainerRef that) {
    return hash == that.hash
        && depth == that.depth
        && type == that.type
        && key.equals(that.key)
        && element.equals(that.element)
        && parent.equals(that.parent);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    String step = key.map(Object::toString).orElse("") + element.map(Object::toString).orElse("");
    return parent.map(p -> p + "/" + step + ":" + type).orElse("root");
  }

  /** Returns the container of the decimal increments in the same map key or list element. */
  ContainerRef decimalIncrements() {
    ContainerRef owner = parent().orElseThrow();
    return key().isPresent()
        ? owner.child(key().orElseThrow(), DecimalIncrements.TYPE)
        : owner.child(element().orElseThrow(), DecimalIncrements.TYPE);
  }

  /** Converts the references to ops. Returns this instance if no reference changes. */
  @SuppressWarnings("ReferenceEquality")
  ContainerRef mapReferences(UnaryOperator<OpRef> mapper) {
    if (parent.isEmpty()) {
      return this;
    }
    ContainerRef owner = parent.get().mapReferences(mapper);
    Optional<OpRef> mapped = element.map(mapper);
    return owner == parent.get() && mapped.equals(element)
        ? this
        : new ContainerRef(Optional.of(owner), key, mapped, type, depth);
  }
}
