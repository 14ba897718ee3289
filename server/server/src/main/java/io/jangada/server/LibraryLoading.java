package io.jangada.server;

import io.jangada.kv.engine.RocksEngine;
import io.jangada.server.net.ClientEventLoops;
import io.jangada.server.net.HttpServer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** Initializes RocksDB and Netty while another thread starts an embedded server. They take half of its first start. */
public final class LibraryLoading {
    private final CompletableFuture<Void> logging = new CompletableFuture<>();
    private final CompletableFuture<Void> loaded;

    /** Starts the initialization. */
    public LibraryLoading(boolean withRocksDb) {
        loaded = CompletableFuture.runAsync(() -> load(withRocksDb), task -> new Thread(task, "jangada-start").start());
        try {
            // SLF4J prints a warning if a thread logs while another one initializes it.
            LoggerFactory.getILoggerFactory();
        } finally {
            logging.complete(null);
        }
    }

    /** Waits for the end. Call this before using Netty: threads that initialize the same classes can deadlock. */
    void await() {
        loaded.join();
    }

    private void load(boolean withRocksDb) {
        if (withRocksDb) {
            RocksEngine.preload();
        }
        logging.join();
        ClientEventLoops loops = new ClientEventLoops(1, "jangada-start");
        try {
            // The channel is not bound, so it opens no port.
            new ServerBootstrap()
                    .group(loops)
                    .channel(HttpServer.channelType(loops))
                    .childHandler(new ChannelInboundHandlerAdapter())
                    .register()
                    .awaitUninterruptibly();
        } finally {
            loops.shutdownGracefully().awaitUninterruptibly();
        }
    }
}
