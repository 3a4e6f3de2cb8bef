package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.NameTokens;
import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Matches the tokens of purged keys with the keys that ops have used in one map. A key is never
 * dropped, so whether a token has a known key does not depend on the order of the ops.
 */
final class PurgedKeys {
  private final NameTokens tokens;
  private final Set<String> keys = new HashSet<>();
  private final Map<String, String> keysByPlaceholder = new HashMap<>();

  PurgedKeys(NameTokens tokens) {
    this.tokens = tokens;
  }

  PurgedKeys copy() {
    PurgedKeys copy = new PurgedKeys(tokens);
    copy.keys.addAll(keys);
    copy.keysByPlaceholder.putAll(keysByPlaceholder);
    return copy;
  }

  /** Returns the string that stands for a token whose key is unknown. */
  static String placeholderOf(Value token) {
    return "$purged-" + Hex.format(((Value.ByteString) token).bytes());
  }

  /** Records a key. Returns its placeholder if the key is new. */
  Optional<String> add(String key) {
    if (!keys.add(key)) {
      return Optional.empty();
    }
    String placeholder = placeholderOf(tokens.tokenOf(Value.of(key)));
    keysByPlaceholder.put(placeholder, key);
    return Optional.of(placeholder);
  }

  Optional<String> keyOf(String placeholder) {
    return Optional.ofNullable(keysByPlaceholder.get(placeholder));
  }

  PurgedKeys transfer(StateCodec codec) {
    List<String> all = new ArrayList<>(keys);
    codec.each(all, () -> "", codec::transfer);
    all.forEach(this::add);
    return this;
  }
}
