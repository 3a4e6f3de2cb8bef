# Rules for R8, which Android's build takes from this jar.

# SQLite's native library finds the driver's classes, fields and methods by name.
-keep class org.sqlite.** { *; }

# The driver names parts of JDBC that Android lacks, in methods that are not called here.
-dontwarn org.sqlite.**
