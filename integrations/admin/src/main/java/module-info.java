/** The administration of nodes and hosts from other programs. See {@link io.jangada.admin.GroupAdmin}. */
module io.jangada.admin {
    requires transitive io.jangada;
    requires com.google.gson;
    requires java.naming;
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports io.jangada.admin;

    opens io.jangada.admin to
            com.google.gson;
}
