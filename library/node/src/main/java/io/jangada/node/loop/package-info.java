/**
 * The event loop of a node. {@link io.jangada.node.loop.NodeLoop} passes messages, reports, requests and the time to
 * the core, and {@link io.jangada.node.loop.EffectExecutor} carries out the effects of each step. The loop never
 * blocks.
 */
@NullMarked
package io.jangada.node.loop;

import org.jspecify.annotations.NullMarked;
