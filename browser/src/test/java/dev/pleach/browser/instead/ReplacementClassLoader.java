package dev.pleach.browser.instead;

import java.io.IOException;
import java.io.InputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/** Loads Pleach's classes with the replacements for Jackson, as in a web page. */
final class ReplacementClassLoader extends ClassLoader {
  private static final String REPLACEMENT_PATH = "dev/pleach/browser/instead/";

  /** Maps the name of a replacement class to the name of the class that it replaces. */
  private static final Remapper NAMES =
      new Remapper() {
        @Override
        public String map(String name) {
          return name.startsWith(REPLACEMENT_PATH)
              ? name.substring(REPLACEMENT_PATH.length())
              : name;
        }
      };

  ReplacementClassLoader() {
    super(ReplacementClassLoader.class.getClassLoader());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      boolean isReplaced =
          name.startsWith("com.fasterxml.") || name.equals("dev.pleach.dag.codec.Jackson");
      if (!isReplaced && !name.startsWith("dev.pleach.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      return known != null ? known : define(name, isReplaced ? REPLACEMENT_PATH : "");
    }
  }

  private Class<?> define(String name, String pathPrefix) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(pathPrefix + name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name + " has no replacement");
      }
      ClassWriter renamed = new ClassWriter(0);
      new ClassReader(in).accept(new ClassRemapper(renamed, NAMES), 0);
      byte[] bytes = renamed.toByteArray();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
