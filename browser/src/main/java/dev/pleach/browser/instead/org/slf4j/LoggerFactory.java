package dev.pleach.browser.instead.org.slf4j;

import dev.pleach.browser.instead.JavaScript;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;

/** Creates loggers that write warnings and errors to the browser's console. */
public final class LoggerFactory {
  private LoggerFactory() {}

  public static Logger getLogger(Class<?> of) {
    return getLogger(of.getName());
  }

  public static Logger getLogger(String name) {
    return new Console(name);
  }

  static final class Console extends LegacyAbstractLogger {
    Console(String name) {
      this.name = name;
    }

    @Override
    protected String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
      String text =
          "pleach: "
              + filled(pattern, arguments == null ? new Object[0] : arguments)
              + (failure == null ? "" : " " + failure);
      JavaScript.log(level == Level.ERROR ? "error" : "warn", text);
      if (failure != null && level == Level.ERROR) failure.printStackTrace();
    }

    private static String filled(String pattern, Object[] arguments) {
      StringBuilder text = new StringBuilder();
      int from = 0;
      int next = 0;
      int at = pattern.indexOf("{}");
      while (at >= 0 && next < arguments.length) {
        text.append(pattern, from, at).append(arguments[next++]);
        from = at + 2;
        at = pattern.indexOf("{}", from);
      }
      return text.append(pattern, from, pattern.length()).toString();
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    /**
     * Returns false, because the console belongs to the application. The {@code status} call
     * reports the peer's activity.
     */
    @Override
    public boolean isInfoEnabled() {
      return false;
    }

    @Override
    public boolean isWarnEnabled() {
      return true;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }
  }
}
