package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stores the later blocks that authenticate an earlier version. A history retains few signatures,
 * so the last block of an author in that version usually has none. The blocks up to the author's
 * next signature prove the authorship, and are not merged.
 */
final class SignatureProofs {
  private final Map<Cid, SignedBlock> proofs = new HashMap<>();

  /** Returns the proofs for the retained blocks of a history, whose blocks are in causal order. */
  static List<SignedBlock> select(List<SignedBlock> history, List<SignedBlock> retained) {
    Map<Cid, Integer> distances = new HashMap<>();
    Map<Cid, SignedBlock> nextToSignature = new HashMap<>();
    for (int i = history.size() - 1; i >= 0; i--) {
      SignedBlock signed = history.get(i);
      int distance =
          signed.signature().isPresent()
              ? 0
              : distances.getOrDefault(signed.block().cid(), SignedBlock.UNSIGNED_MAX);
      signed
          .block()
          .back()
          .filter(back -> distance + 1 < distances.getOrDefault(back, Integer.MAX_VALUE))
          .ifPresent(
              back -> {
                distances.put(back, distance + 1);
                nextToSignature.put(back, signed);
              });
    }
    Set<SignedBlock> included = new HashSet<>(retained);
    List<SignedBlock> selected = new ArrayList<>(retained);
    for (int i = 0; i < selected.size(); i++) {
      SignedBlock next = nextToSignature.get(selected.get(i).block().cid());
      if (selected.get(i).signature().isEmpty() && next != null && included.add(next)) {
        selected.add(next);
      }
    }
    return selected.subList(retained.size(), selected.size());
  }

  boolean isEmpty() {
    return proofs.isEmpty();
  }

  void addAll(SignatureProofs other) {
    proofs.putAll(other.proofs);
  }

  void add(SignedBlock proof) {
    proofs.merge(proof.block().cid(), proof, SignatureProofs::preferSigned);
  }

  /**
   * Removes the proof for a block that is now merged. Returns the block, with the signature of the
   * proof if it has none.
   */
  SignedBlock take(SignedBlock merged) {
    SignedBlock proof = proofs.isEmpty() ? null : proofs.remove(merged.block().cid());
    return proof == null ? merged : preferSigned(merged, proof);
  }

  private static SignedBlock preferSigned(SignedBlock one, SignedBlock other) {
    return one.signature().isPresent() ? one : other;
  }

  /** Returns the proofs that continue the chains of some blocks, in causal order. */
  List<SignedBlock> after(List<SignedBlock> blocks) {
    if (proofs.isEmpty()) {
      return List.of();
    }
    Set<Cid> included = new HashSet<>();
    blocks.forEach(signed -> included.add(signed.block().cid()));
    List<SignedBlock> selected = new ArrayList<>();
    for (SignedBlock proof : all()) {
      if (proof.block().back().filter(included::contains).isPresent()) {
        included.add(proof.block().cid());
        selected.add(proof);
      }
    }
    return Collections.unmodifiableList(selected);
  }

  /** Returns all proofs, each after the earlier proofs of its chain. */
  List<SignedBlock> all() {
    return proofs.values().stream().sorted(Comparator.comparing(one -> one.block().tip())).toList();
  }
}
