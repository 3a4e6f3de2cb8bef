# Rules for R8. The Android build reads them from this jar.

# Netty finds fields, methods, constructors and type arguments of its classes by reflection.
-keepnames class io.netty.**
-keepclassmembers class io.netty.** { *; }
-keep class io.netty.channel.socket.nio.NioSocketChannel
-keepnames class dev.pleach.adapter.libp2p.** extends io.netty.channel.ChannelHandlerAdapter
-keepattributes Signature, InnerClasses, EnclosingMethod, RuntimeVisibleAnnotations

# Netty refers to many libraries, and to APIs of later JDKs, that it uses only if they are present.
-dontwarn io.netty.**
-dontwarn java.lang.foreign.**
-dontwarn reactor.blockhound.**
