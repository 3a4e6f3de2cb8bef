package dev.pleach.node.internal.runtime;

import picocli.CommandLine.IVersionProvider;

/** Reads the version of the program from its jar manifest. */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"pleach " + text()};
  }

  public static String text() {
    String version = Version.class.getPackage().getImplementationVersion();
    return version == null ? "(from sources)" : version;
  }
}
