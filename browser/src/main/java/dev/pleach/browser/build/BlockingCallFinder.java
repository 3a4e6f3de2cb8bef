package dev.pleach.browser.build;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.teavm.callgraph.CallGraph;
import org.teavm.callgraph.CallGraphNode;
import org.teavm.dependency.DependencyInfo;
import org.teavm.model.MethodReference;

/**
 * Finds reachable methods that block. A web page has only one thread, so TeaVM turns every method
 * that could call a blocking method into a coroutine. Coroutines are twice as large, and slower.
 */
final class BlockingCallFinder {
  private static final int CALLERS_MAX = 8;
  private static final Set<String> THREAD_METHODS = Set.of("sleep", "join", "yield", "start");

  private BlockingCallFinder() {}

  private static boolean isBlocking(MethodReference method) {
    String type = method.getClassName();
    String name = method.getName();
    return type.equals("java.lang.Object") && name.equals("wait")
        || type.equals("java.lang.Thread") && THREAD_METHODS.contains(name)
        || type.contains("ReferenceQueue") && name.equals("remove")
        || type.contains("BlockingQueue")
        || type.contains("BlockingDeque");
  }

  /**
   * Returns one line for each compiled blocking method, with a call chain that reaches the method.
   */
  static List<String> find(DependencyInfo compiled) {
    List<String> found = new ArrayList<>();
    for (MethodReference method : compiled.getReachableMethods()) {
      if (isBlocking(method)) {
        found.add(method + " is called by " + callChain(compiled.getCallGraph(), method));
      }
    }
    return found;
  }

  private static String callChain(CallGraph graph, MethodReference to) {
    Set<MethodReference> seen = new HashSet<>();
    List<String> callers = new ArrayList<>();
    Optional<CallGraphNode> at = Optional.ofNullable(graph.getNode(to));
    while (at.isPresent() && callers.size() < CALLERS_MAX) {
      at =
          at.get().getCallerCallSites().stream()
              .flatMap(site -> site.getCallers().stream())
              .filter(caller -> seen.add(caller.getMethod()))
              .map(CallGraphNode.class::cast)
              .findFirst();
      at.ifPresent(caller -> callers.add(caller.getMethod().toString()));
    }
    return String.join(", called by ", callers);
  }
}
