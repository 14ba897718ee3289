/** Replicates a plain Java object. Start with {@link io.jangada.objects.Replicated}. */
module io.jangada.objects {
    requires transitive io.jangada;
    requires transitive io.jangada.remote;
    requires jdk.unsupported; // For Objenesis, which has no descriptor.
    requires static transitive org.jspecify;
    requires org.objenesis;
    requires org.slf4j;
    requires tools.jackson.databind;

    exports io.jangada.objects;
}
