/// Promotes a standby, has the others follow it, and brings the old primary back. Must not know of elections or of pgpool.
module org.pgwatchdog.replication {
    requires static transitive org.jspecify;
    requires transitive org.pgwatchdog.database;
    requires transitive org.pgwatchdog.session;
    requires org.pgwatchdog.command;
    requires org.slf4j;

    exports org.pgwatchdog.replication;
    exports org.pgwatchdog.replication.rules;
}
