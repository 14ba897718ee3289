package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.MemberList;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.api.Witness;
import io.jangada.coordination.client.ClientLoop;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupLink;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.MemberLink;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.client.RemoteLink;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.StateLimits;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.remote.RemoteTls;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a {@link Coordination}. Choose one of four kinds of instance:
 *
 * <ul>
 *   <li>an instance with {@link #members(MemberList) members} and {@link #directory}, which is a member if it is in the
 *       list, and otherwise a remote client,
 *   <li>a member with an id, with {@link #self}, {@link #peer} and {@link #directory},
 *   <li>a remote client, with {@link #connectTo},
 *   <li>an instance without others, with {@link #alone}.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class CoordinationBuilder extends ProtectedBuilder<CoordinationBuilder> {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** Clients of other groups that use a {@link RemoteServer} are refused. */
    private static final String GROUP = "coordination";

    private static final int CLIENT_PORT_OFFSET = 100;

    private final List<Consumer<Jangada<?>>> nodeSettings = new ArrayList<>();
    private List<String> servers = List.of();
    private boolean alone;
    private @Nullable Path directory;
    private @Nullable MemberList members;
    private int clientPortOffset = CLIENT_PORT_OFFSET;
    private @Nullable String clientAddress;
    private @Nullable RemoteTls clientTls;
    private @Nullable String instanceName;
    private Duration timeToLive = Duration.ofSeconds(10);
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration gracePeriod = Duration.ofSeconds(10);
    private @Nullable Duration newGroupWait;

    /** Null until the settings of the node have run. */
    private @Nullable Boolean nodeHasTls;

    private Protection ofNode = Protection.DEFAULT;

    CoordinationBuilder() {}

    @Override
    protected CoordinationBuilder chained() {
        return this;
    }

    /**
     * Sets the addresses of the members, the same on all instances. They form and heal their group as
     * {@link Jangada#members(MemberList)} describes. An instance outside the list is a remote client; see
     * {@link #clientPortOffset}.
     */
    public CoordinationBuilder members(MemberList list) {
        members = requireNonNull(list, "list");
        return this;
    }

    /** Calls {@link #members(MemberList)} with these addresses. */
    public CoordinationBuilder members(String... addresses) {
        return members(MemberList.of(Arrays.asList(requireNonNull(addresses, "addresses"))));
    }

    /**
     * Sets the distance from each port in the list of members to the port at which that member accepts remote clients.
     * The default is 100; 0 accepts none. {@link #serveClients} and {@link #connectTo} replace these addresses. Members
     * with TLS open this port only if they have {@link #clientTls} or a {@link #secret} too.
     */
    public CoordinationBuilder clientPortOffset(int offset) {
        clientPortOffset = offset;
        return this;
    }

    /** Sets the id of this member, and the {@code host:port} at which the other members reach it. */
    public CoordinationBuilder self(long id, String address) {
        requireNonNull(address, "address");
        return node(node -> node.self(id, address));
    }

    /** Names another of the first members. All of them must name the same ids and addresses. */
    public CoordinationBuilder peer(long id, String address) {
        requireNonNull(address, "address");
        return node(node -> node.peer(id, address));
    }

    /** Sets the data folder of this member. A quorum of the folders must survive. */
    public CoordinationBuilder directory(Path path) {
        directory = requireNonNull(path, "path");
        return node(node -> node.directory(path));
    }

    /** Changes other settings of the node of this member, such as TLS between the members. Runs in {@link #start}. */
    public CoordinationBuilder node(Consumer<Jangada<?>> settings) {
        nodeSettings.add(requireNonNull(settings, "settings"));
        return this;
    }

    /** Lets this member accept remote clients at a {@code host:port}, which differs from that of {@link #self}. */
    public CoordinationBuilder serveClients(String address) {
        clientAddress = requireNonNull(address, "address");
        return this;
    }

    /**
     * Makes this instance a remote client, which needs no port and no folder.
     *
     * @param addresses the addresses that the members pass to {@link #serveClients}. Name all of them
     */
    public CoordinationBuilder connectTo(List<String> addresses) {
        if (requireNonNull(addresses, "addresses").isEmpty()) {
            throw new IllegalArgumentException("addresses is empty. Name the members, as in 10.0.0.1:7100");
        }
        servers = List.copyOf(addresses);
        return this;
    }

    /** Uses certificates between remote clients and members, instead of the secret. Set it on both sides. */
    public CoordinationBuilder clientTls(RemoteTls tls) {
        clientTls = requireNonNull(tls, "tls");
        return this;
    }

    /** Makes this instance its own group in memory, for development. Its locks exclude no other instance. */
    public CoordinationBuilder alone() {
        alone = true;
        return this;
    }

    /** Sets the name of this instance in lists and logs. The default is the process id and the host name. */
    public CoordinationBuilder instanceName(String name) {
        instanceName = Instance.name("instanceName", name);
        return this;
    }

    /**
     * Sets the time after which the group takes the locks of this instance if it gets no renewal, from one second to
     * one hour. The default is 10 seconds. Below 5 seconds, the failure of the group's leader can cost the locks.
     */
    public CoordinationBuilder timeToLive(Duration time) {
        timeToLive = Duration.ofMillis(within(
                        "timeToLive",
                        time,
                        Duration.ofMillis(StateLimits.LEAST_TIME_TO_LIVE_MILLIS),
                        Duration.ofMillis(StateLimits.MOST_TIME_TO_LIVE_MILLIS))
                .toMillis());
        return this;
    }

    /** Sets the longest wait for an answer of the group, from one second to one hour. The default is 10 seconds. */
    public CoordinationBuilder requestTimeout(Duration time) {
        requestTimeout = within("requestTimeout", time, Duration.ofSeconds(1), Duration.ofHours(1));
        return this;
    }

    /** Sets the longest wait of a close for holders and scheduled runs, up to one day. The default is 10 seconds. */
    public CoordinationBuilder gracePeriod(Duration time) {
        gracePeriod = within("gracePeriod", time, Duration.ZERO, Duration.ofDays(1));
        return this;
    }

    /**
     * Sets the time, up to one hour, for which a new group grants nothing, because holders of a lost group can still be
     * valid. Set it on all members. The default is the longest time to live of the connected instances. It is 0 for an
     * only member without a port for clients, or with the default one on a loopback address.
     *
     * <p>Unless the wait is 0, a remote client gets no locks if its time to live exceeds this setting, or without the
     * setting, the time to live of the members.
     */
    public CoordinationBuilder newGroupWait(Duration time) {
        newGroupWait = within("newGroupWait", time, Duration.ZERO, Duration.ofHours(1));
        return this;
    }

    static Duration within(String name, Duration time, Duration least, Duration most) {
        if (requireNonNull(time, name).compareTo(least) < 0 || time.compareTo(most) > 0) {
            throw new IllegalArgumentException(name + " is " + time + "; it must be " + least + " to " + most);
        }
        return time;
    }

    /**
     * Starts the instance. Does not wait for a group, so the instances can start in any order. With a list, it waits
     * for host names that could be its own. After 12 seconds, an instance without data continues as a remote client
     * until they resolve.
     *
     * @throws IOException if the folder, a port or a TLS file cannot be used
     * @throws IllegalStateException if the settings are those of no kind of instance, or of two, or if one of them
     *     would have no effect
     */
    public Coordination start() throws IOException {
        nodeHasTls = null;
        checkKind();
        checkClientSettings();
        Deque<Runnable> parts = new ArrayDeque<>();
        try {
            return start(parts);
        } catch (Throwable e) {
            parts.forEach(Runnable::run);
            throw e;
        }
    }

    private void checkKind() {
        String member = members != null
                ? "members"
                : directory != null ? "directory" : nodeSettings.isEmpty() ? null : "self, peer or node";
        String other = member != null ? member : servers.isEmpty() ? null : "connectTo";
        refuse(
                !alone && other == null,
                "it has no way to find its group. Call members and directory, connectTo for a remote client, or alone");
        refuse(alone && other != null, "alone contradicts " + other + ". Remove alone, or for development " + other);
        refuse(
                isRemote() && member != null,
                "connectTo makes it a remote client, which ignores " + member + ". Remove one of them");
    }

    /** Instances with a list share their settings, so each of those must have an effect on a member or on a client. */
    private void checkClientSettings() {
        refuse(isRemote() && clientAddress != null, "connectTo makes it a remote client. Remove serveClients");
        refuse(isRemote() && newGroupWait != null, "connectTo makes it a remote client. Remove newGroupWait");
        if (clientPortOffset != CLIENT_PORT_OFFSET) {
            refuse(members == null, "clientPortOffset needs a list from members. Remove clientPortOffset");
            refuse(
                    clientAddress != null && !servers.isEmpty(),
                    "serveClients and connectTo replace clientPortOffset. Remove clientPortOffset");
        }
        boolean hasClients = clientAddress != null || !servers.isEmpty() || (members != null && clientPortOffset != 0);
        refuse(
                clientTls != null && !hasClients,
                "clientTls protects only remote clients, and it accepts none. Call serveClients, or remove clientTls");
        Protection own = checkedProtection(false);
        boolean forClients = hasClients && clientTls == null;
        refuse(
                !own.equals(Protection.DEFAULT) && !forClients && (alone || isRemote() || nodeHasTls()),
                "no connection would use secret, insecure or acceptPlainText. Remove that setting");
    }

    private boolean isRemote() {
        return members == null && !servers.isEmpty();
    }

    private static void refuse(boolean found, String reason) {
        if (found) {
            throw new IllegalStateException("Cannot start a Coordination: " + reason);
        }
    }

    private Coordination start(Deque<Runnable> parts) throws IOException {
        ClientLoop loop = new ClientLoop();
        parts.push(loop::close);
        ListedRole role = members == null ? null : new ListedRole(members);
        String self = null;
        if (role != null) {
            parts.push(role::close);
            boolean hasData = directory != null && Files.exists(directory.resolve("IDENTITY"));
            self = role.awaitSelf(() -> !hasData && (!servers.isEmpty() || opensPorts()));
            if (self == null && hasData) {
                LOG.warn(
                        "{} has the data of a member, but this instance is not in the list. Check its address",
                        directory);
            }
        }
        // An instance whose address is removed is a client, and runs its node to leave the group.
        HeldQueries node =
                self != null || (members == null && servers.isEmpty()) ? startMember(self, loop, parts) : null;
        List<String> remotes =
                members == null ? servers : isListed(self) ? List.of() : serversOf(members, opensPorts());
        ClientTimes times = new ClientTimes(timeToLive, requestTimeout, gracePeriod);
        GroupLink link =
                node == null || !remotes.isEmpty() ? connect(remotes, times) : new MemberLink(node, times, loop);
        parts.push(link::close);
        String name = instanceName != null ? instanceName : defaultName();
        Coordination started = new Coordination(
                name, times, link, loop, node == null ? null : node.plain(), () -> parts.forEach(Runnable::run));
        started.role = role;
        if (node != null && directory != null) {
            started.instance.client.keepWritesIn(directory.resolve("repeated-writes"));
        } else if (node == null && role != null) {
            role.watch(
                    started.instance,
                    (own, opened) -> startMember(own, loop, opened).plain());
        }
        return started;
    }

    private boolean isListed(@Nullable String self) {
        return members != null && self != null && members.addresses().contains(self);
    }

    private boolean opensPorts() {
        return clientPortOffset != 0 && (clientTls != null || protection().isExplicit() || !nodeHasTls());
    }

    private boolean nodeHasTls() {
        if (nodeHasTls == null) {
            // A client has no node, but the same settings as the members.
            configure(Jangada.builder(new Witness<>()));
        }
        return Boolean.TRUE.equals(nodeHasTls);
    }

    private void configure(Jangada<?> node) {
        if (protection().acceptsPlainText()) {
            node.acceptPlainText();
        }
        node.protectLike(this);
        nodeSettings.forEach(setting -> setting.accept(node));
        nodeHasTls = node.hasTls();
        ofNode = node.protection();
    }

    /** Gives a server or a client the settings of this builder, or else those of the node. */
    private void protect(ProtectedBuilder<?> side) {
        if (protection().acceptsPlainText() && clientTls == null) {
            side.acceptPlainText();
        }
        boolean likeNode = !protection().isExplicit() && clientTls == null && !nodeHasTls();
        side.protectLike(likeNode ? () -> ofNode : this);
    }

    /** Returns the address at which a node accepts remote clients, or null. */
    private @Nullable String servedAt(@Nullable String self) {
        if (self == null) {
            return clientAddress;
        }
        return !isListed(self) ? null : clientAddress == null && opensPorts() ? clientAddressOf(self) : clientAddress;
    }

    private List<String> serversOf(MemberList list, boolean opensPorts) {
        if (servers.isEmpty() && !opensPorts) {
            throw new IllegalStateException("Cannot start a remote client: this instance is not in the list "
                    + list.addresses() + ", and the members accept no clients. Correct the address, or set "
                    + (clientPortOffset == 0 ? "clientPortOffset" : "clientTls") + " on all instances");
        }
        LOG.info("this instance is a remote client, because its address is not in the list {}", list.addresses());
        return servers.isEmpty()
                ? list.addresses().stream().map(this::clientAddressOf).toList()
                : servers;
    }

    private String clientAddressOf(String member) {
        int colon = member.lastIndexOf(':');
        long port = member.matches(".*:[0-9]+") ? Long.parseLong(member.substring(colon + 1)) + clientPortOffset : 0;
        if (port < 1 || port > 65_535) {
            throw new IllegalStateException("Cannot add " + clientPortOffset + " to the port of " + member
                    + " for remote clients. Set another clientPortOffset, or 0 for no clients");
        }
        return member.substring(0, colon + 1) + port;
    }

    private HeldQueries startMember(@Nullable String self, ClientLoop loop, Deque<Runnable> parts) throws IOException {
        Consumer<Jangada<?>> settings = builder -> {
            configure(builder);
            if (members != null && self != null) {
                builder.members(members.self(self));
            }
            // Wrong settings must fail before the node has started.
            String _ = servedAt(self);
        };
        HeldQueries node = startNode(
                List.of(alone ? CoordinationBuilder::inMemory : settings),
                loop,
                started -> waitOf(started, servedAt(self)));
        parts.push(node::close);
        String served = servedAt(self);
        if (served != null) {
            RemoteServer.Builder<GroupAnswer> server =
                    RemoteServer.builder(node, GroupAnswer.CODEC).group(GROUP).queries(node::answer);
            protect(server);
            parts.push((clientTls == null ? server : server.tls(clientTls)).start(served)::close);
        }
        return node;
    }

    private NewGroupWait waitOf(RaftNode<?> node, @Nullable String served) {
        int size = members != null
                ? members.addresses().size()
                : node.status().raft().currentMembership().members().size();
        boolean lone = size == 1
                && (served == null
                        || (clientAddress == null
                                && clientPortOffset == CLIENT_PORT_OFFSET
                                && served.matches("(localhost|127[.0-9]+|\\[[0:]+1]):.*")));
        return newGroupWait != null
                ? new NewGroupWait(newGroupWait, false)
                : new NewGroupWait(lone ? Duration.ZERO : timeToLive, !lone);
    }

    static void inMemory(Jangada<?> node) {
        node.self(1, "alone:1").inMemory().network(new LocalNetwork());
    }

    static HeldQueries startNode(
            List<Consumer<Jangada<?>>> settings, ClientLoop loop, Function<RaftNode<?>, NewGroupWait> wait)
            throws IOException {
        CoordinationState state = new CoordinationState();
        Jangada<SessionReply<GroupAnswer>> builder = Jangada.builder(state.inSessions());
        settings.forEach(setting -> setting.accept(builder));
        RaftNode<SessionReply<GroupAnswer>> node = builder.start();
        return new HeldQueries(node, state, loop, wait.apply(node));
    }

    private GroupLink connect(List<String> remotes, ClientTimes times) throws IOException {
        RemoteClient.Builder<GroupAnswer> client =
                RemoteClient.builder(remotes, GroupAnswer.CODEC).group(GROUP).options(times.sessionOptions());
        protect(client);
        return new RemoteLink((clientTls == null ? client : client.tls(clientTls)).start());
    }

    private static String defaultName() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            host = "unknown";
        }
        String name = ProcessHandle.current().pid() + "@" + host;
        return name.substring(0, Math.min(name.length(), StateLimits.NAME_CHARS));
    }
}
