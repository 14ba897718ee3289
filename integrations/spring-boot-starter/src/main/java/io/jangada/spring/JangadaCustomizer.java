package io.jangada.spring;

import io.jangada.Jangada;

/** A bean that changes the builder of the node after the properties are applied. Several run in their bean order. */
@FunctionalInterface
public interface JangadaCustomizer {

    /** Changes settings of the builder. Must not start it. */
    void customize(Jangada<?> builder);
}
