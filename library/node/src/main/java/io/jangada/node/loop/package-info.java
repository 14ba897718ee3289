/**
 * The event loop of a node. {@link io.jangada.node.loop.NodeLoop} passes messages, reports and requests to the core,
 * and {@link io.jangada.node.loop.EffectExecutor} carries out the effects of each step. The loop never blocks.
 * {@link io.jangada.node.loop.NodeLifecycle} starts and stops it together with the other workers.
 */
@NullMarked
package io.jangada.node.loop;

import org.jspecify.annotations.NullMarked;
