# Rules for R8. The jars that this artifact depends on contain the rules for SQLite and Netty.

# Netty reads these annotations by reflection.
-keep @interface io.netty.channel.**

# Netty passes a Module to a method handle, but only on a JDK that has modules.
-dontwarn java.lang.Module
