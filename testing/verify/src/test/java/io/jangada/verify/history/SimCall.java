package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.net.Charge;
import io.jangada.server.net.Turns;
import io.jangada.server.rpc.IncomingCall;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.KeyedCertificate;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AsciiString;
import java.lang.reflect.Proxy;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A call as a production service sees it. It takes the place of HTTP/2 and of the frames of gRPC. */
final class SimCall<Q, A> extends ServerCall<Q, A> implements IncomingCall {
    /** The credentials of a client with the certificate of root, which is valid in every state. */
    static final String ROOT = "root";

    static final String ANONYMOUS = "";

    private static final Certificate[] CHAIN = {
        KeyedCertificate.selfSigned(CertificateProfile.authority(ROOT, Duration.ofDays(1)))
                .certificate()
    };
    private static final SSLSession SESSION = (SSLSession) Proxy.newProxyInstance(
            SimCall.class.getClassLoader(), new Class<?>[] {SSLSession.class}, (proxy, method, arguments) -> CHAIN);

    private final KvMember member;
    private final ServerMethodDefinition<Q, A> method;
    private final String credentials;
    private final long timeoutNanos;
    private final Consumer<ByteString> responses;
    private final Consumer<Status> end;
    private final Charge charge;
    private final Turns turns;
    private final Queue<Q> requests = new ArrayDeque<>();
    private @Nullable Listener<Q> service;
    private long arrivalNanos;
    private int wanted;
    private boolean suspended;
    private boolean passing;
    private boolean halfCloseDue;
    private boolean closed;
    private boolean cancelled;

    SimCall(
            KvMember member,
            ServerMethodDefinition<Q, A> method,
            String credentials,
            long timeoutNanos,
            Consumer<ByteString> responses,
            Consumer<Status> end) {
        this.member = member;
        this.method = method;
        this.credentials = credentials;
        this.timeoutNanos = timeoutNanos;
        this.responses = responses;
        this.end = end;
        this.charge = member.newCharge();
        this.turns = new Turns(member.threads());
    }

    void receive(MessageLite message) {
        if (service == null) {
            arrivalNanos = nanoTime();
            service = method.getServerCallHandler().startCall(this, new Metadata());
            service.onReady();
        }
        Q request = getMethodDescriptor().parseRequest(message.toByteString().newInput());
        if (getMethodDescriptor().getType().clientSendsOneMessage()) {
            service.onMessage(request);
            service.onHalfClose();
        } else {
            requests.add(request);
            pass();
        }
    }

    void halfClose() {
        halfCloseDue = !getMethodDescriptor().getType().clientSendsOneMessage();
        pass();
    }

    private void pass() {
        Listener<Q> listener = service;
        if (passing || listener == null) {
            return;
        }
        passing = true;
        while (!requests.isEmpty() && wanted > 0 && !suspended && !closed) {
            wanted--;
            run(() -> listener.onMessage(requests.remove()));
        }
        passing = false;
        if (halfCloseDue && requests.isEmpty() && !closed) {
            halfCloseDue = false;
            run(listener::onHalfClose);
        }
    }

    void cancel() {
        if (!closed) {
            closed = true;
            cancelled = true;
            requireNonNull(service).onCancel();
            charge.close();
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            end.accept(member.bug().change(status, member.rules().forClient(this, getMethodDescriptor(), status)));
            if (service != null) {
                service.onComplete();
            }
            charge.close();
        }
    }

    @Override
    public void sendEncoded(byte[]... parts) {
        responses.accept(ByteString.copyFrom(
                Arrays.stream(parts).map(ByteString::copyFrom).toList()));
    }

    @Override
    public void sendMessage(A message) {
        responses.accept(member.bug().change((MessageLite) message).toByteString());
    }

    @Override
    public void end(Status status) {
        close(status, new Metadata());
    }

    @Override
    public void request(int count) {
        wanted += count;
        pass();
    }

    @Override
    public void setSuspended(boolean value) {
        suspended = value;
        pass();
    }

    @Override
    public @Nullable String metadata(AsciiString name) {
        return name.contentEquals("token") && !credentials.equals(ROOT) ? credentials : null;
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return credentials.equals(ROOT) ? SESSION : null;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Channel channel() {
        return member.channel();
    }

    @Override
    public EventLoop eventLoop() {
        return member.threads();
    }

    @Override
    public Charge charge() {
        return charge;
    }

    @Override
    public CallCounts counts() {
        return new CallCounts(() -> "");
    }

    @Override
    public long nanoTime() {
        return member.threads().ticker().nanoTime();
    }

    @Override
    public long arrivalNanos() {
        return arrivalNanos;
    }

    @Override
    public long timeoutMillis() {
        return timeoutNanos / 1_000_000;
    }

    @Override
    public Turns turns() {
        return turns;
    }

    @Override
    public int requestBytes() {
        return 0;
    }

    @Override
    public boolean requiresLeader() {
        return false;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void onlyReads() {}

    @Override
    public void beginMessage(int length) {
        throw new UnsupportedOperationException("simulated responses are small");
    }

    @Override
    public void sendPart(byte[] part) {
        beginMessage(part.length);
    }
}
