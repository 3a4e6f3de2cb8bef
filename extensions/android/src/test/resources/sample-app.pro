-keep class dev.pleach.android.SampleApp { public static void main(java.lang.String[]); }
-keep class dev.pleach.android.SampleApp$* { *; }
-keep class dev.pleach.android.sample.** { *; }

# The default rules of the Android Gradle plugin have the same effect.
-keepclassmembers enum * { public static **[] values(); public static ** valueOf(java.lang.String); }
