# The entry points.
-keepclasseswithmembers class dev.pleach.android.** { public static void main(java.lang.String[]); }

# The document classes, as the Android guide prescribes.
-keep class dev.pleach.android.SampleApp$* { *; }
-keep class dev.pleach.android.sample.** { *; }
-keep class dev.pleach.android.tour.model.** { *; }

# The default rules of the Android Gradle plugin have the same effect.
-keepclassmembers enum * { public static **[] values(); public static ** valueOf(java.lang.String); }

# R8 names these classes when it rewrites AutoCloseable.close. The SDK has them, but PlatformJar does not.
-dontwarn android.content.res.TypedArray
-dontwarn android.media.MediaDrm
-dontwarn android.media.MediaMetadataRetriever
