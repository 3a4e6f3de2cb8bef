// Fails an example if a JVM has printed a warning. The warnings of Maven begin with "[WARNING]".
def warning = new File(basedir, 'build.log').readLines().find { it.startsWith('WARNING: ') }
if (warning) {
  throw new IllegalStateException("a JVM of this example has printed: $warning")
}
