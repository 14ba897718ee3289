/** Client sessions, in which each command takes effect exactly once. */
module io.jangada.session {
    requires transitive io.jangada.api;
    requires static transitive org.jspecify;

    exports io.jangada.session;
    exports io.jangada.session.internal to
            io.jangada.coordination,
            io.jangada.objects,
            io.jangada.remote,
            io.jangada.testkit;
}
