# Rules for R8, which Android's build takes from this jar.

# The Jackson annotation on JsonConvertible is optional.
-dontwarn com.fasterxml.jackson.annotation.**
