package dev.pleach.browser.store;

import dev.pleach.port.Store;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * Wraps a single-threaded store in a synchronizing proxy, because the contract suite uses several
 * threads.
 */
final class SynchronizedStore {
  private SynchronizedStore() {}

  static Store of(Store store) {
    return of(Store.class, store, store);
  }

  private static <T> T of(Class<T> port, Object target, Object lock) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, method, arguments) -> {
              synchronized (lock) {
                return wrapResult(method, call(method, target, arguments), lock);
              }
            }));
  }

  private static Object call(Method method, Object target, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Wraps a result if it is one of the store's read interfaces, so that those calls are
   * synchronized too.
   */
  private static Object wrapResult(Method method, Object result, Object lock) {
    Class<?> type = method.getReturnType();
    return type.getSimpleName().endsWith("Store") ? of(type, result, lock) : result;
  }
}
