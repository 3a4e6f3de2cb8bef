package dev.pleach.replica;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a store and simulates an outage of its server. The outage can begin at any call, and every
 * call throws until the outage ends.
 */
final class AwayStore {
  private final Store store;
  private long callsLeft = Long.MAX_VALUE;
  private boolean writesTheLast;

  AwayStore(Store under) {
    store = wrap(Store.class, under);
  }

  Store store() {
    return store;
  }

  /**
   * Schedules an outage.
   *
   * @param calls the number of calls that succeed before the outage begins
   * @param lastIsWritten whether the first failing call, if it is a commit, is written before it
   *     throws
   */
  void leaveAfter(int calls, boolean lastIsWritten) {
    callsLeft = calls;
    writesTheLast = lastIsWritten;
  }

  void comeBack() {
    callsLeft = Long.MAX_VALUE;
  }

  private <T> T wrap(Class<T> port, Object under) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, method, arguments) -> call(method, under, arguments)));
  }

  private Object call(Method method, Object under, Object @Nullable [] arguments) throws Throwable {
    if (method.getReturnType().getSimpleName().endsWith("Store")) {
      return wrap(method.getReturnType(), invoke(method, under, arguments));
    }
    boolean isAway = --callsLeft < 0;
    if (isAway && !(callsLeft == -1 && writesTheLast && method.getName().equals("commit"))) {
      throw new StoreException("injected failure: the store is unavailable");
    }
    Object answer = invoke(method, under, arguments);
    if (isAway) {
      throw new StoreException(
          "injected failure: the store became unavailable before it responded");
    }
    return answer;
  }

  private static Object invoke(Method method, Object under, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(under, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
