package io.jangada.node.loop;

import io.jangada.api.StateComparison;
import io.jangada.core.message.Message;
import io.jangada.core.step.Effects;
import io.jangada.core.step.Event;
import io.jangada.node.compare.LoopAccess;
import io.jangada.node.disk.BackgroundWorker;
import org.jspecify.annotations.Nullable;

/** Carries out the decisions of comparisons. */
record CheckActions(NodeLoop<?> loop, EffectExecutor<?> executor, BackgroundWorker background) implements LoopAccess {
    @Override
    public void step(Event event) {
        loop.step(event);
    }

    @Override
    public void send(Message message) {
        executor.send(message);
    }

    @Override
    public void read(Effects.ReadChunk chunk) {
        background.readChunk(chunk);
    }

    @Override
    public void publish(@Nullable StateComparison divergence) {
        loop.status().setDivergence(divergence);
        loop.publishStatus();
    }

    @Override
    public void fail(String why) {
        executor.checks.marks().afterwards(() -> loop.fail(why, new IllegalStateException(why)));
    }
}
