# Rules for R8, which Android's build takes from this jar.

# Typed collections read the types of fields, and the names of a record's parameters.
-keepattributes Signature, MethodParameters

# The Jackson annotations on Document are optional.
-dontwarn com.fasterxml.jackson.annotation.**
