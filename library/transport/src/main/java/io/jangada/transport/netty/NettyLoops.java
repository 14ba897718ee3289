package io.jangada.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.NetUtil;
import io.netty.util.Version;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates event loops with the Netty of the program, which may be 4.1 or 4.2. */
public final class NettyLoops {
    private NettyLoops() {}

    /**
     * Returns why native epoll does not work, or null if it does. The native code needs one version of all its classes,
     * but build tools can combine our jar of epoll with other jars of the program's Netty.
     */
    public static @Nullable String problemOfEpoll() {
        try {
            long versions = Stream.of(
                            Epoll.class, FileDescriptor.class, EventLoopGroup.class, ByteBuf.class, NetUtil.class)
                    .map(type -> type.getPackage().getImplementationVersion())
                    .distinct()
                    .count();
            if (versions > 1) {
                return "the jars of Netty have different versions. Import io.netty:netty-bom in your build";
            }
            return Epoll.isAvailable()
                    ? null
                    : "Netty cannot load its native library (" + Epoll.unavailabilityCause() + "). It needs Linux,"
                            + " netty-transport-native-epoll, and a temporary folder that is not noexec";
        } catch (LinkageError excludedOrIncompatible) {
            return "a jar of Netty is missing or does not fit (" + excludedOrIncompatible
                    + "). Add netty-transport-native-epoll, and import io.netty:netty-bom in your build";
        }
    }

    /**
     * Returns a new group of event loops for epoll or NIO.
     *
     * @throws IllegalStateException if the jars of Netty do not fit together
     */
    public static EventLoopGroup newGroup(int threads, ThreadFactory factory, boolean epoll) {
        try {
            return groupOfBothVersions(threads, factory, epoll);
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "Cannot start the network threads with these jars of Netty: "
                            + Version.identify().values()
                            + ". Import io.netty:netty-bom in your build, so that all have the same version,"
                            + " 4.1 or 4.2.",
                    e);
        }
    }

    /**
     * Creates the group with the only classes that both versions of Netty have.
     *
     * @deprecated Netty 4.2 deprecates them. Use its {@code MultiThreadIoEventLoopGroup} when the support for 4.1 ends.
     */
    @Deprecated
    private static EventLoopGroup groupOfBothVersions(int threads, ThreadFactory factory, boolean epoll) {
        // With "?:", the class file would name the common superclass, which only Netty 4.2 has.
        if (epoll) {
            return new EpollEventLoopGroup(threads, factory);
        }
        return new NioEventLoopGroup(threads, factory);
    }
}
