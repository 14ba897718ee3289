/** Replicates a plain Java object. Start with {@link io.jangada.objects.Replicated}. */
module io.jangada.objects {
    requires com.fasterxml.jackson.databind;
    requires transitive io.jangada;
    requires transitive io.jangada.remote;
    requires jdk.unsupported; // For Objenesis, which has no descriptor.
    requires static transitive org.jspecify;
    requires org.objenesis;
    requires org.slf4j;

    exports io.jangada.objects;
}
