package io.jangada.spring;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock with the type of the JDBC and Redis locks of Spring Integration 7. The lease replaces each time to live. */
record DistributedLockAdapter(Lock target) implements DistributedLock {
    @Override
    public void lock() {
        target.lock();
    }

    @Override
    public void lock(Duration timeToLive) {
        target.lock();
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        target.lockInterruptibly();
    }

    @Override
    public boolean tryLock() {
        return target.tryLock();
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return target.tryLock(time, unit);
    }

    @Override
    public boolean tryLock(Duration wait, Duration timeToLive) throws InterruptedException {
        return target.tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
    }

    @Override
    public void unlock() {
        target.unlock();
    }

    @Override
    public Condition newCondition() {
        return target.newCondition();
    }
}
