// Fails an example if a JVM has printed a warning. The warnings of Maven begin with "[WARNING]", and those of
// java.util.logging follow a line with the time.
def warning = new File(basedir, 'build.log').text =~ /(?m)^(?!.* \d+:\d\d:\d\d\b).*\R(WARNING: .*)/
if (warning.find()) {
  throw new IllegalStateException("a JVM of this example has printed: ${warning.group(1)}")
}
