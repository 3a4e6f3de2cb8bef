package dev.pleach.node.internal.log;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Leads SLF4J to the {@link Log}. It is named by a system property and is no service, so a program
 * that has this module on its class path keeps its own logger.
 */
public final class LogProvider implements SLF4JServiceProvider {
  /** Begins the properties of slf4j-simple, through which all other commands log. */
  static final String SIMPLE = "org.slf4j.simpleLogger.";

  private static final String PROVIDER = "slf4j.provider";

  /** Stands in our own {@code simplelogger.properties}. */
  private static final String OUR_FILE = "pleach.defaults";

  private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter contexts = new NOPMDCAdapter();

  static void install() {
    System.setProperty(PROVIDER, LogProvider.class.getName());
    // Or SLF4J tells of this choice in a line of its own.
    System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
  }

  static boolean isInstalled() {
    return LogProvider.class.getName().equals(System.getProperty(PROVIDER));
  }

  /** Returns true if the user has set up slf4j-simple, or has brought another logger. */
  static boolean isAnotherWanted() {
    return System.getProperties().stringPropertyNames().stream()
            .anyMatch(name -> name.startsWith(SIMPLE) || name.equals(PROVIDER))
        || hasOthersFile()
        || ServiceLoader.load(SLF4JServiceProvider.class).stream()
            .anyMatch(one -> !one.type().getName().startsWith("org.slf4j.simple."));
  }

  private static boolean hasOthersFile() {
    try (InputStream in = LogProvider.class.getResourceAsStream("/simplelogger.properties")) {
      if (in == null) {
        return false;
      }
      Properties settings = new Properties();
      settings.load(in);
      return !settings.containsKey(OUR_FILE);
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> loggers.computeIfAbsent(name, EventLogger::new);
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return contexts;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0.99";
  }

  @Override
  public void initialize() {}
}
