package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Decides which of the concurrent entries of a member log take effect, and merges them. The class
 * examines the entries after the last entry that is an ancestor or a descendant of all other
 * entries.
 *
 * <p>Entries of senior members are processed first. An entry that revokes a permission invalidates
 * the concurrent entries that less senior members wrote with that permission, and all entries that
 * depend on those entries. Because of this order, no decision needs to be revisited.
 */
final class ConcurrentEntries implements PriorEntries {
  private final List<PlacedEntry> places = new ArrayList<>();
  private final Set<PlacedEntry> all;
  private final Set<PlacedEntry> struck = new HashSet<>();
  private final PlacedEntry below;

  private ConcurrentEntries(List<PlacedEntry> heads) {
    PriorityQueue<PlacedEntry> open = new PriorityQueue<>(Collections.reverseOrder());
    Set<PlacedEntry> queued = new HashSet<>(heads);
    open.addAll(queued);
    while (open.size() > 1) {
      PlacedEntry next = open.remove();
      places.add(next);
      for (PlacedEntry link : next.links()) {
        if (queued.add(link)) {
          open.add(link);
        }
      }
    }
    below = open.remove();
    all = new HashSet<>(places);
    Collections.reverse(places);
    judge();
  }

  /** Returns the member state after the given entries and all their ancestors. */
  static MemberState merge(List<PlacedEntry> heads, Function<PlacedEntry, MemberState> after) {
    ConcurrentEntries region = new ConcurrentEntries(heads);
    MemberState state = after.apply(region.below);
    for (PlacedEntry place : region.places) {
      state = EntryEffect.after(state, place, region);
    }
    return state;
  }

  private void judge() {
    List<PlacedEntry> byRight = places.stream().filter(place -> place.right().isPresent()).toList();
    Map<Object, List<PlacedEntry>> byActor = new HashMap<>();
    for (PlacedEntry place : byRight) {
      Right right = place.right().orElseThrow();
      byActor.computeIfAbsent(right.device(), device -> new ArrayList<>()).add(place);
      byActor.computeIfAbsent(right.member(), member -> new ArrayList<>()).add(place);
      Optional<Cid> invite =
          right.invite().map(PlacedEntry::cid).filter(by -> !by.equals(right.member()));
      invite.ifPresent(by -> byActor.computeIfAbsent(by, some -> new ArrayList<>()).add(place));
    }
    Map<PlacedEntry, List<PlacedEntry>> takings = new TreeMap<>(Right::seniorsFirst);
    for (PlacedEntry place : byRight) {
      if (place.entry() instanceof Entry.Decide decide) {
        takings.put(place, byActor.getOrDefault(decide.member(), List.of()));
      } else if (place.entry() instanceof Entry.Out out) {
        takings.put(place, byActor.getOrDefault(out.device(), List.of()));
      } else if (place.entry() instanceof Entry.TakeBack back) {
        takings.put(place, byActor.getOrDefault(back.invite(), List.of()));
      }
    }
    takings.forEach(
        (taking, concerned) -> {
          if (!struck.contains(taking) && strike(taking, concerned)) {
            strikeWhatRests(byRight);
          }
        });
  }

  private boolean strike(PlacedEntry taking, List<PlacedEntry> concerned) {
    Right right = taking.right().orElseThrow();
    List<PlacedEntry> juniors =
        concerned.stream()
            .filter(place -> place.right().orElseThrow().isTakenBy(taking.entry()))
            .filter(
                place ->
                    right.givesUp(taking.entry()) || right.isSeniorTo(place.right().orElseThrow()))
            .toList();
    if (juniors.isEmpty()) {
      return false;
    }
    Set<PlacedEntry> apart = new HashSet<>(juniors);
    apart.removeAll(after(taking));
    apart.removeAll(before(taking, 0));
    return struck.addAll(apart);
  }

  /** Returns the given entry and its descendants. */
  private Set<PlacedEntry> after(PlacedEntry earlier) {
    Set<PlacedEntry> after = new HashSet<>(Set.of(earlier));
    for (PlacedEntry place : places) {
      if (place.links().stream().anyMatch(after::contains)) {
        after.add(place);
      }
    }
    return after;
  }

  /**
   * Invalidates the entries whose permission depends on an invalidated entry. One pass is enough,
   * because the prerequisites of an entry come before the entry.
   */
  private void strikeWhatRests(List<PlacedEntry> byRight) {
    for (PlacedEntry place : byRight) {
      if (place.right().orElseThrow().warrants().stream().anyMatch(struck::contains)) {
        struck.add(place);
      }
    }
  }

  @Override
  public boolean counts(PlacedEntry entry) {
    return !struck.contains(entry);
  }

  @Override
  public boolean isBefore(PlacedEntry earlier, PlacedEntry later) {
    if (!all.contains(earlier)) {
      return true;
    }
    return before(later, earlier.height()).contains(earlier);
  }

  /** Returns the ancestors of an entry within the concurrent region, down to the given height. */
  private Set<PlacedEntry> before(PlacedEntry later, long height) {
    Set<PlacedEntry> before = new HashSet<>();
    Deque<PlacedEntry> open = new ArrayDeque<>(List.of(later));
    while (!open.isEmpty()) {
      for (PlacedEntry link : open.pop().links()) {
        if (link.height() >= height && all.contains(link) && before.add(link)) {
          open.push(link);
        }
      }
    }
    return before;
  }
}
