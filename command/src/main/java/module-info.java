/// Runs external commands with a time limit and kills all processes that they started; has the time limits, waits and
/// periodic watches of the other modules, too. Depends on no other module.
@SuppressWarnings("module") // The modules of the qualified exports are compiled later.
module org.pgwatchdog.command {
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports org.pgwatchdog.command;
    exports org.pgwatchdog.command.time;
    exports org.pgwatchdog.command.files to
            org.pgwatchdog.replication,
            org.pgwatchdog.bridge,
            org.pgwatchdog.database;
    exports org.pgwatchdog.command.progress to
            org.pgwatchdog.bridge,
            org.pgwatchdog.database,
            org.pgwatchdog.replication;
    exports org.pgwatchdog.command.scheduling to
            org.pgwatchdog.replication;
    exports org.pgwatchdog.command.shell to
            org.pgwatchdog.database,
            org.pgwatchdog.replication,
            org.pgwatchdog.vip;
}
