package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SystemdNotificationTest {

    @Test
    void systemdReceivesTheMessage(@TempDir Path folder) throws IOException {
        Epoll.ensureAvailability();
        String path = folder.resolve("notify").toString();
        Socket systemd = Socket.newSocketDomainDgram();
        try {
            systemd.bind(new DomainSocketAddress(path));
            SystemdNotification.ready(path);
            ByteBuffer received = ByteBuffer.allocateDirect(100);
            int length = systemd.recvFromDomainSocket(received, 0, received.capacity())
                    .receivedAmount();
            byte[] text = new byte[length];
            received.get(text);
            assertThat(new String(text, StandardCharsets.UTF_8)).isEqualTo("READY=1");
        } finally {
            systemd.close();
        }
    }
}
