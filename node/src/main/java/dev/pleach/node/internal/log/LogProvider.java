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
 * Connects SLF4J to the {@link Log}. The provider is selected by a system property and is not
 * registered as a service, so a program that has this module on its class path keeps its own
 * logger.
 */
public final class LogProvider implements SLF4JServiceProvider {
  /** The prefix of the properties of slf4j-simple, which is the logger of all other commands. */
  static final String SIMPLE_LOGGER_PREFIX = "org.slf4j.simpleLogger.";

  private static final String PROVIDER = "slf4j.provider";

  /** A key that appears only in the {@code simplelogger.properties} of this module. */
  private static final String DEFAULTS_MARKER_KEY = "pleach.defaults";

  private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter contexts = new NOPMDCAdapter();

  static void install() {
    System.setProperty(PROVIDER, LogProvider.class.getName());
    // Otherwise SLF4J prints an extra line about the choice of provider.
    System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
  }

  static boolean isInstalled() {
    return LogProvider.class.getName().equals(System.getProperty(PROVIDER));
  }

  /** Returns true if the user has configured slf4j-simple or has supplied another logger. */
  static boolean hasUserConfiguration() {
    return System.getProperties().stringPropertyNames().stream()
            .anyMatch(name -> name.startsWith(SIMPLE_LOGGER_PREFIX) || name.equals(PROVIDER))
        || hasCustomPropertiesFile()
        || ServiceLoader.load(SLF4JServiceProvider.class).stream()
            .anyMatch(one -> !one.type().getName().startsWith("org.slf4j.simple."));
  }

  private static boolean hasCustomPropertiesFile() {
    try (InputStream in = LogProvider.class.getResourceAsStream("/simplelogger.properties")) {
      if (in == null) {
        return false;
      }
      Properties settings = new Properties();
      settings.load(in);
      return !settings.containsKey(DEFAULTS_MARKER_KEY);
    } catch (IOException _) {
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
