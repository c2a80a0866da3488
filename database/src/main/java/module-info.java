/// Acts on the PostgreSQL servers of this host: suspends, ends, starts, rewinds and copies them. Must not know why.
@SuppressWarnings("module") // The modules of the qualified exports are compiled later.
module org.pgwatchdog.database {
    requires static transitive org.jspecify;
    requires org.pgwatchdog.command;
    requires org.slf4j;

    exports org.pgwatchdog.database;
    exports org.pgwatchdog.database.messages to
            org.pgwatchdog.replication;
    exports org.pgwatchdog.database.configuration to
            org.pgwatchdog.replication;
    exports org.pgwatchdog.database.control to
            org.pgwatchdog.replication;
    exports org.pgwatchdog.database.rebuild to
            org.pgwatchdog.replication;
    exports org.pgwatchdog.database.timeline to
            org.pgwatchdog.replication;
}
