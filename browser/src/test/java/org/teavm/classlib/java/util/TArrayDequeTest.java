package org.teavm.classlib.java.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link TArrayDeque} behaves like the JDK's {@link ArrayDeque}. */
@Tag("long")
class TArrayDequeTest {
  private static Object step(Deque<Integer> deque, int kind, int number) {
    switch (kind) {
      case 0, 1 -> deque.addLast(number);
      case 2 -> deque.addFirst(number);
      case 3 -> {
        return deque.pollFirst();
      }
      case 4 -> {
        return deque.pollLast();
      }
      case 5 -> {
        return deque.remove(number);
      }
      case 6 -> {
        return deque.removeLastOccurrence(number);
      }
      case 7 -> {
        return deque.removeIf(element -> element % 3 == number % 3);
      }
      default -> {
        List<Integer> back = new ArrayList<>();
        deque.descendingIterator().forEachRemaining(back::add);
        return back + " " + deque.peekFirst() + " " + deque.peekLast();
      }
    }
    return deque.size();
  }

  @Test
  void operations_randomSequence_matchJdk() {
    Random random = new Random(1);
    for (int round = 0; round < 5_000; round++) {
      Deque<Integer> ours = new TArrayDeque<>();
      Deque<Integer> jdks = new ArrayDeque<>();
      for (int i = 0; i < 40; i++) {
        int kind = random.nextInt(9);
        int number = random.nextInt(12);
        assertThat(step(ours, kind, number)).isEqualTo(step(jdks, kind, number));
        assertThat(ours).containsExactlyElementsOf(jdks);
      }
    }
  }
}
