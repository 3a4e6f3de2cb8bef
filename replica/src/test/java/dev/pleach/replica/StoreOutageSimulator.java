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
final class StoreOutageSimulator {
  private final Store store;
  private long callsLeft = Long.MAX_VALUE;
  private boolean writesFailingCommit;

  StoreOutageSimulator(Store delegate) {
    store = wrap(Store.class, delegate);
  }

  Store store() {
    return store;
  }

  /**
   * Schedules an outage.
   *
   * @param calls the number of calls that succeed before the outage begins
   * @param isFailingCommitWritten whether the first failing call, if it is a commit, is written
   *     before it throws
   */
  void startOutageAfter(int calls, boolean isFailingCommitWritten) {
    callsLeft = calls;
    writesFailingCommit = isFailingCommitWritten;
  }

  void endOutage() {
    callsLeft = Long.MAX_VALUE;
  }

  private <T> T wrap(Class<T> port, Object delegate) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, method, arguments) -> call(method, delegate, arguments)));
  }

  private Object call(Method method, Object delegate, Object @Nullable [] arguments)
      throws Throwable {
    if (method.getReturnType().getSimpleName().endsWith("Store")) {
      return wrap(method.getReturnType(), invoke(method, delegate, arguments));
    }
    boolean isUnavailable = --callsLeft < 0;
    if (isUnavailable
        && !(callsLeft == -1 && writesFailingCommit && method.getName().equals("commit"))) {
      throw new StoreException("injected failure: the store is unavailable");
    }
    Object result = invoke(method, delegate, arguments);
    if (isUnavailable) {
      throw new StoreException(
          "injected failure: the store became unavailable before it responded");
    }
    return result;
  }

  private static Object invoke(Method method, Object delegate, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(delegate, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
