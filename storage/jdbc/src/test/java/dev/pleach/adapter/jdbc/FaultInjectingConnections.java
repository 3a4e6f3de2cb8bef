package dev.pleach.adapter.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * Provides connections that can fail just before or just after the server receives a transaction,
 * or that can hang without a response. Can also simulate an unreachable server.
 */
final class FaultInjectingConnections implements ConnectionPool.Attempt<Connection> {
  /** The point in a transaction at which the connection fails. */
  enum FailurePoint {
    NEVER,
    BEFORE,
    AFTER,
    /** No response arrives until the client aborts the connection. */
    WAITING
  }

  private final String url;
  private volatile FailurePoint nextFailure = FailurePoint.NEVER;
  private volatile Runnable onFailure = () -> {};
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isOffline;

  FaultInjectingConnections(String url) {
    this.url = url;
  }

  /** Makes the next transaction fail once, and runs an action before the store reconnects. */
  void failNextTransaction(FailurePoint failurePoint, Runnable action) {
    nextFailure = failurePoint;
    onFailure = action;
  }

  /** Closes all connections and rejects new ones. */
  void goOffline() {
    isOffline = true;
    open.forEach(ConnectionPool::discard);
    open.clear();
  }

  void goOnline() {
    isOffline = false;
  }

  @Override
  public Connection run() throws SQLException {
    if (isOffline) {
      throw new SQLException("nobody answers");
    }
    Connection real = DriverManager.getConnection(url);
    open.add(real);
    CountDownLatch ended = new CountDownLatch(1);
    return proxy(
        Connection.class,
        (proxy, method, arguments) -> {
          Object result = call(() -> method.invoke(real, arguments));
          if (method.getName().equals("abort")) {
            ended.countDown(); // after the abort: the waiter checks liveness next
          }
          return result instanceof PreparedStatement statement
                  && String.valueOf(arguments[0]).endsWith("COMMIT")
              ? transaction(real, statement, ended)
              : result;
        });
  }

  private PreparedStatement transaction(
      Connection connection, PreparedStatement real, CountDownLatch ended) {
    return proxy(
        PreparedStatement.class,
        (proxy, method, arguments) -> {
          if (nextFailure == FailurePoint.NEVER || !method.getName().equals("execute")) {
            return call(() -> method.invoke(real, arguments));
          }
          if (nextFailure == FailurePoint.AFTER) {
            Object _ = call(() -> method.invoke(real, arguments));
          }
          boolean isWaiting = nextFailure == FailurePoint.WAITING;
          nextFailure = FailurePoint.NEVER;
          if (!isWaiting) {
            connection.close();
          }
          onFailure.run();
          if (isWaiting) {
            ended.await();
          }
          throw new SQLException("cut");
        });
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** A reflective call. */
  interface Call {
    Object run() throws ReflectiveOperationException;
  }

  static Object call(Call call) throws Throwable {
    try {
      return call.run();
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
