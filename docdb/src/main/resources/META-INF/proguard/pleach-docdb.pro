# Rules for R8, which Android's build takes from this jar.

# Typed collections read the types of fields, and the names of a record's parameters.
-keepattributes Signature, MethodParameters

# The stored name of a subtype is its simple name, which depends on the enclosing class.
-keepattributes InnerClasses, EnclosingMethod, PermittedSubclasses

# A mapping reads these annotations of the application's classes.
-keepattributes RuntimeVisibleAnnotations
-keep @interface dev.pleach.docdb.FallbackConstant
-keep @interface dev.pleach.docdb.Stored
-keepnames @interface **.JsonIgnore, **.Transient

# A mapping finds these classes of Kotlin by name, and creates their objects by reflection.
-keep class kotlin.time.Duration, kotlin.UByte, kotlin.UShort, kotlin.UInt, kotlin.ULong { *** *box-impl(...); }
-keep class kotlin.time.Instant, kotlin.uuid.Uuid { *** Companion; }
-keep class kotlin.time.Instant$Companion, kotlin.uuid.Uuid$Companion { *** parse(...); }

# This class identifies the constructor that supplies the default values of a Kotlin class.
-keepnames class kotlin.jvm.internal.DefaultConstructorMarker

# The Jackson annotations on Document are optional.
-dontwarn com.fasterxml.jackson.annotation.**
