package dev.pleach.adapter.libp2p.internal.socket;

import java.lang.reflect.InvocationTargetException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Hashtable;
import java.util.List;

/** Looks up DNS TXT records with JNDI. Uses reflection, because Android has no JNDI. */
final class TextRecords {
  /** The URL that selects the name servers of the operating system. */
  static final String SYSTEM_SERVERS = "dns:";

  private TextRecords() {}

  /**
   * Returns the records of a name. Blocks.
   *
   * @throws UnknownHostException if the lookup fails, or if the platform cannot make the lookup
   */
  static List<String> lookUp(String servers, String name) throws UnknownHostException {
    if (!name.matches("[\\w.-]+")) { // JNDI would treat other characters as syntax.
      throw new UnknownHostException("the name " + name + " is invalid");
    }
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory");
    settings.put("java.naming.provider.url", servers);
    settings.put("com.sun.jndi.dns.timeout.retries", "2");
    try {
      Class<?> type = directoryClass("InitialDirContext");
      Object context = type.getConstructor(Hashtable.class).newInstance(settings);
      try {
        return texts(
            type.getMethod("getAttributes", String.class, String[].class)
                .invoke(context, name, new String[] {"TXT"}));
      } finally {
        type.getMethod("close").invoke(context);
      }
    } catch (InvocationTargetException e) {
      throw new UnknownHostException(
          "the TXT records of " + name + " cannot be read: " + e.getCause());
    } catch (ReflectiveOperationException _) {
      throw new UnknownHostException(Sockets.NO_DNSADDR);
    }
  }

  private static List<String> texts(Object attributes) throws ReflectiveOperationException {
    Object records =
        directoryClass("Attributes").getMethod("get", String.class).invoke(attributes, "TXT");
    if (records == null) {
      return List.of();
    }
    Enumeration<?> all =
        (Enumeration<?>) directoryClass("Attribute").getMethod("getAll").invoke(records);
    // JNDI separates the strings of a long record with spaces.
    return Collections.list(all).stream().map(text -> text.toString().replace(" ", "")).toList();
  }

  private static Class<?> directoryClass(String name) throws ClassNotFoundException {
    return Class.forName("javax.naming.directory." + name);
  }
}
