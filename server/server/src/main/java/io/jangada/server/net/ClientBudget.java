package io.jangada.server.net;

import io.jangada.kv.mvcc.IndexMemory;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory for everything that clients make the server hold. Each connection has an {@link Account}, and each call a
 * {@link Charge} in it. Thread-safe: this object is also the lock of all accounts and charges.
 *
 * <ol>
 *   <li>A connection may always hold {@link #ALLOWANCE_BYTES} for each {@link Use}.
 *   <li>More must fit into the share of the use, and leave a part of it free for other addresses. A modest connection
 *       leaves less free, so larger ones of its address stop first.
 *   <li>If memory does not fit, the call waits. One waiting connection at a time has the <em>turn</em> and may exceed
 *       the shares, so half-received requests cannot block each other.
 *   <li>While calls wait, calls with stalled clients are revoked ({@link Charge#age}).
 * </ol>
 */
public final class ClientBudget {
    private static final Logger LOG = LoggerFactory.getLogger(ClientBudget.class);

    /** The interval of {@link #tick} while calls wait. */
    public static final long TICK_MILLIS = 50;

    static final long ALLOWANCE_BYTES = 16 << 10;

    private static final int MAX_TURN_TICKS = 60;
    private static final int SPARE_CALLS = 8;
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    /** The purposes of memory. */
    public enum Use {
        /** Memory that a client keeps as long as it wants: connections, streams, watches, waiting locks. */
        LASTING(0, 4),
        /** Headers and bytes of requests, from their arrival until they are parsed. */
        REQUESTS(1, 2),
        /** Parsed requests and responses. The share limits the sum of all uses. */
        WORK(2, 7);

        private final int slot;
        private final int eighths;

        Use(int slot, int eighths) {
            this.slot = slot;
            this.eighths = eighths;
        }
    }

    private final long limitBytes;
    private final long maxConnections;
    private final Holdings all = new Holdings();
    private final Map<InetAddress, Holdings> addresses = new HashMap<>();
    /** The open accounts, in the order in which they get the turn. */
    private final Set<Account> accounts = new LinkedHashSet<>();
    /** The waiting accounts, in the order in which they get free memory. */
    private final Set<Account> waiting = new LinkedHashSet<>();

    private final Map<Limit, Long> refusals = new ConcurrentHashMap<>();

    /** The calls of monitoring whose memory exceeds the budget. */
    private final Set<Charge> spareCalls = new HashSet<>();

    private final Set<Account> spareAccounts = new HashSet<>();
    private Executor ticks = tick -> {};
    private boolean ticking;
    private @Nullable Account turn;
    private long requestBytesAtTurn;
    private int turnTicks;
    /** The bytes that were released since the waiting accounts were last checked. */
    private long releasedBytes;

    public ClientBudget(long limitBytes) {
        this.limitBytes = limitBytes;
        // Half of the file handles are left for the store.
        this.maxConnections = Math.min(limitBytes / (2 * ALLOWANCE_BYTES), fileHandles() / 2);
    }

    private static long fileHandles() {
        try {
            Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
        } catch (IOException | NumberFormatException e) {
            return Long.MAX_VALUE; // Not Linux.
        }
    }

    /**
     * Returns a third of the {@linkplain IndexMemory#sharedBytes shared heap} of this JVM, or less if there is less
     * direct memory for network buffers.
     */
    public static ClientBudget ofThisMachine() {
        return new ClientBudget(
                Math.min(IndexMemory.ofThisProcess().sharedBytes() / 3, PlatformDependent.maxDirectMemory()));
    }

    /** Sets the timer, which must run each task after {@link #TICK_MILLIS}. */
    public synchronized void tickWith(Executor timer) {
        ticks = timer;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public synchronized long usedBytes(Use use) {
        return all.of(use);
    }

    /** Returns whether a call or the input of a connection waits for memory. */
    public synchronized boolean hasWaiting() {
        return waiting.stream().anyMatch(Account::waits);
    }

    /** Adds lasting bytes that belong to no connection, or releases them if negative. The caller bounds their sum. */
    public synchronized void addShared(long bytes) {
        all.add(Use.LASTING, bytes);
    }

    /** Returns the number of refusals because of a limit. */
    public long refusals(Limit limit) {
        return refusals.getOrDefault(limit, 0L);
    }

    void refused(Limit limit, InetAddress address) {
        refusals.merge(limit, 1L, Long::sum);
        // The log drops repetitions of a format, so each limit has its own.
        LOG.warn("limit " + limit.label() + " refuses {}: {}", address.getHostAddress(), limit.reason());
    }

    /**
     * Returns the account for a new connection, or null if there are too many. One address gets 4/5 of them.
     *
     * @param executor runs the actions of the account and of its charges
     */
    public synchronized @Nullable Account open(InetAddress address, Executor executor) {
        Holdings ofAddress = addresses.get(address);
        // Rejected connections stay open for a moment. If they counted, quick retries would never succeed.
        long spares = spareAccounts.stream()
                .filter(spare -> spare.address.equals(address))
                .count();
        if (accounts.size() - spareAccounts.size() >= maxConnections
                || (ofAddress != null && ofAddress.connections - spares >= maxConnections * 4 / 5)) {
            refused(Limit.CONNECTIONS, address);
            return null;
        }
        return create(address, executor);
    }

    /** Returns the account for a connection whatever their number. The caller limits these connections. */
    synchronized Account openSpare(InetAddress address, Executor executor) {
        Account account = create(address, executor);
        spareAccounts.add(account);
        return account;
    }

    private Account create(InetAddress address, Executor executor) {
        Holdings ofAddress = addresses.computeIfAbsent(address, _ -> new Holdings());
        ofAddress.connections++;
        Account account = new Account(this, address, ofAddress, executor);
        accounts.add(account);
        add(account, Use.LASTING, Account.CONNECTION_BYTES);
        return account;
    }

    void close(Account account) {
        accounts.remove(account);
        spareAccounts.remove(account);
        account.ofAddress.connections--;
        add(account, Use.LASTING, -Account.CONNECTION_BYTES);
        endTurn(account);
    }

    /** Returns whether an account may get more bytes now. */
    boolean fits(Account account, Use use, long bytes) {
        long own = account.holdings.of(use) + bytes;
        if (own <= ALLOWANCE_BYTES + (use == Use.LASTING ? Account.CONNECTION_BYTES : 0)) {
            return true;
        }
        boolean hasTurn = account == turn && use != Use.LASTING;
        long share = limitBytes / 8 * (use.eighths + (hasTurn ? 1 : 0));
        int part = hasTurn || own <= limitBytes / 256 ? 16 : 4;
        // Work has a share of its own too, so that it continues while watches and arriving requests fill theirs.
        return (all.against(use) + bytes + (account.ofAddress.against(use) + bytes) / part <= share
                        || (use == Use.WORK && all.of(use) + bytes <= limitBytes / 6))
                && (hasTurn || all.sum() + bytes <= limitBytes);
    }

    /** Returns whether this call is one of the few that may exceed the budget. */
    boolean isSpare(Charge call) {
        spareCalls.removeIf(Charge::isClosed);
        return spareCalls.size() < SPARE_CALLS && spareCalls.add(call);
    }

    /** Returns whether a connection is close to the point at which its input must wait. */
    boolean isTight() {
        return all.of(Use.REQUESTS) > limitBytes / 8 || all.sum() > limitBytes / 2;
    }

    /** Adds bytes without a check, or releases them if the number is negative. */
    void add(Account account, Use use, long bytes) {
        all.add(use, bytes);
        account.holdings.add(use, bytes);
        account.ofAddress.add(use, bytes);
        if (account.ofAddress.connections == 0 && account.ofAddress.sum() == 0) {
            addresses.remove(account.address, account.ofAddress);
        }
        releasedBytes -= Math.min(0, bytes);
        if (bytes < 0 && !waiting.isEmpty()) {
            // A check of all accounts after each small call would take most of the time.
            if (releasedBytes > 4 * ALLOWANCE_BYTES) {
                wake();
            } else {
                boolean _ = account.wakeFirst();
            }
        }
    }

    /** Records that an account has begun to wait. */
    void waits(Account account) {
        waiting.add(account);
        if (turn == null) {
            wake();
        }
        if (!ticking) {
            ticking = true;
            ticks.execute(this::tick);
        }
    }

    /** Serves the waiting accounts in rounds, one wait each, and assigns the turn if it is free. */
    private void wake() {
        releasedBytes = 0;
        for (boolean served = true; served; ) {
            served = false;
            for (Account account : waiting.toArray(new Account[0])) {
                if (account.wakeFirst()) {
                    served = true;
                    waiting.remove(account);
                    waiting.add(account);
                }
            }
            waiting.removeIf(account -> !account.waits());
        }
        if (turn == null && !waiting.isEmpty()) {
            assignTurn();
        }
    }

    /** Gives the turn to the first account that it helps. */
    private void assignTurn() {
        for (Account account : accounts) {
            turn = account;
            requestBytesAtTurn = account.holdings.of(Use.REQUESTS);
            turnTicks = 0;
            if (account.wakeFirst() || account.isPaused()) {
                return;
            }
        }
        turn = null;
    }

    /** Ends the turn if the call that has just ended was the reason for it. */
    void callEnded(Account account, boolean revoked) {
        if (revoked) {
            moveToEnd(account);
        }
        if (account == turn && (revoked || account.holdings.of(Use.REQUESTS) <= requestBytesAtTurn)) {
            endTurn(account);
        }
    }

    private void endTurn(Account account) {
        if (account == turn) {
            turn = null;
            if (account.waits()) {
                moveToEnd(account);
            }
            wake();
        }
    }

    private void moveToEnd(Account account) {
        if (accounts.remove(account)) {
            accounts.add(account);
        }
    }

    /**
     * Lets time pass for all calls. Ticks instead of a clock ensure that a pause of the server counts for no client.
     */
    synchronized void tick() {
        wake();
        Account holder = turn;
        if (holder != null && (++turnTicks > MAX_TURN_TICKS || !holder.isReceiving())) {
            endTurn(holder);
        }
        ticking = waiting.stream().anyMatch(Account::waits);
        if (ticking) {
            accounts.forEach(account -> account.age(account == turn ? limitBytes / 8 : Long.MAX_VALUE));
            ticks.execute(this::tick);
        }
    }

    /** Lets a second pass for the {@linkplain Charge#limitTime time limits} of all calls. */
    synchronized void countSecond() {
        accounts.forEach(account -> account.charges.forEach(Charge::countSecond));
    }

    /** The bytes of a call, a connection, an address or the server. */
    static final class Holdings {
        private final long[] bytes = new long[3];
        private int connections;

        long of(Use use) {
            return bytes[use.slot];
        }

        long sum() {
            return bytes[0] + bytes[1] + bytes[2];
        }

        /** Returns the bytes that count against the share of a use. */
        long against(Use use) {
            return use == Use.WORK ? sum() : of(use);
        }

        void add(Use use, long more) {
            bytes[use.slot] += more;
        }
    }
}
