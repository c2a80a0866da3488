package org.pgwatchdog.daemon;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlLimits;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.HookEvent;
import org.pgwatchdog.daemon.control.NotifyArguments;

/// `pgwatchdog notify`, which pgpool calls as its failover_command, failback_command and follow_primary_command. It
/// uses neither the command line library nor the full configuration check, because the failover waits for it. Where the
/// daemon has a spool directory, the launchers do the same without Java (`packaging/notify.sh`).
final class NotifyCommand {
    private static final String HELP =
            """
            Usage: pgwatchdog notify EVENT --node N [OPTION VALUE ...] (-f FILE ... | --socket PATH)

            Reports an event of the local Pgpool-II to the local daemon, and waits up to 120 seconds
            until the cluster has processed it. EVENT is failover, failback or follow_primary. A value
            may be empty if Pgpool-II does not provide it. A backend is specified by its number or host.

              --node %d  --host %h  --port %p  --data-dir %D        the affected backend
              --new-main %m  --new-main-host %H  --new-main-port %r  --new-main-data-dir %R
              --old-main %M
              --old-primary %P  --old-primary-host %N  --old-primary-port %S
              --by-operator        requested by an operator; not treated as a failure
              --no-wait            do not wait for the daemon's response
              -f, --file FILE      configuration that locates the daemon; later files override
              --node-id NODE       this node's host or ID; default: from pgpool_node_id beside FILE
              --socket PATH        the daemon's control socket, instead of -f
              -h, --help           show this help

            In relay mode, the daemon has a spool directory, PATH.notices, and the command takes a few
            hundredths of a second. The command takes longer if it must start Java. That is the case if
            there is no spool directory, or if FILE includes other files or uses unusual quoting. With
            --socket, FILE is not read.

            Set search_primary_node_timeout = 10 in pgpool.conf, and add the following settings. Write
            each setting on a single line:
            @LINES@
            Omit follow_primary_command if you have no such command of your own. If it is set, Pgpool-II
            detaches all other standbys when there is a new primary. Omit %N and %S with Pgpool-II 4.1
            before 4.1.9 and 4.2 before 4.2.6, which crash on them if no primary is known.
            Put your own commands in the last configuration file that the daemon reads. The daemon runs
            them once per cluster. Pgpool-II must run as the daemon's user, as root, or as a member of
            the group control_socket_group.

            Exit codes: 0 done, 1 failed, 2 invalid usage or configuration, 3 daemon not reachable.

            Examples:
              pgwatchdog notify failover --node pg2 -f /etc/pgpool2/pgpool.conf
              pgwatchdog notify failback --node pg2 --by-operator --socket /run/pgwatchdog/.s.PGWATCHDOG.9000
            """;

    private static final String LINE =
            """
              @EVENT@_command = 'pgwatchdog notify @EVENT@ -f /etc/pgpool2/pgpool.conf
                  @PLACEHOLDERS@'
            """
                    .replace("@PLACEHOLDERS@", HookEvent.PLACEHOLDERS.replace("\n", "\n      "));

    private NotifyCommand() {}

    static int execute(List<String> arguments) {
        return execute(arguments, System.out, System.err);
    }

    static int execute(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.contains("-h") || arguments.contains("--help")) {
            out.print(help());
            return 0;
        }
        try {
            NotifyArguments words = NotifyArguments.parse(arguments);
            words.resolveHosts();
            ControlRequest request = new ControlRequest.Notify(words.notice());
            if (request.toJson().length() >= ControlLimits.REQUEST_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "the values have more than "
                                + ControlLimits.REQUEST_LENGTH_MAX
                                + " characters in total");
            }
            return tell(words.socket(), request, words.waits(), out, err);
        } catch (IllegalArgumentException usage) {
            err.println("pgwatchdog notify: " + usage.getMessage() + "; see --help");
            return 2;
        } catch (IOException failed) {
            err.println("pgwatchdog notify: " + failed.getMessage());
            return 1;
        }
    }

    static String help() {
        StringBuilder lines = new StringBuilder();
        for (HookEvent one : HookEvent.values()) {
            lines.append(LINE.replace("@EVENT@", one.word()));
        }
        return HELP.replace("@LINES@\n", lines);
    }

    private static int tell(
            Path socket, ControlRequest request, boolean waits, PrintStream out, PrintStream err)
            throws IOException {
        try (ControlClient client = ControlClient.ask(socket, request)) {
            if (!waits) {
                return 0;
            }
            ControlAnswer answer = client.answer(request.answerTimeout());
            if (answer.done()) {
                out.println(answer.text());
                return 0;
            }
            err.println("pgwatchdog notify: " + answer.text());
            return 1;
        } catch (ControlClient.UnreachableException nobody) {
            err.println(
                    "pgwatchdog notify: "
                            + nobody.getMessage()
                            + ". If this Pgpool-II uses its built-in watchdog again (use_watchdog = on),"
                            + " restore its original failover_command from pgpool.conf.before-pgwatchdog");
            return 3;
        }
    }
}
