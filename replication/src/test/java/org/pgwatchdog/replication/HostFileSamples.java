package org.pgwatchdog.replication;

/// Files of the host in the data directories of a [Trio], which a rewind or a base backup must preserve.
final class HostFileSamples {
    private HostFileSamples() {}

    static void create(Trio trio, int id) throws Exception {
        trio.sh(
                """
                echo certificate of N >certificateN; cd dN; mkdir conf.d log tls
                for file in conf.d/host.conf log/hostN.log server.key tls/key only-on-N; do
                    echo '# of N' >$file
                done
                ln -s ../certificateN server.pem
                chmod 400 server.key tls/key; chmod 750 tls; chmod 640 conf.d/host.conf
                echo "include_dir = 'conf.d'" >>postgresql.conf
                echo "cluster_name = 'hostN'" >>postgresql.auto.conf
                """
                        .replace("N", Integer.toString(id)));
    }

    /// The names, types, modes and contents of these files, and of any such files of another host.
    static String describe(Trio trio, int id) throws Exception {
        return trio.sh(
                """
                cd d%d; files="conf.d log tls server.* only-on-* postgresql.conf"
                find $files -printf '%%p %%y %%m %%u %%l\\n' | sort
                find $files -type f | sort | xargs cksum
                grep cluster_name postgresql.auto.conf
                """
                        .formatted(id));
    }

    /// Writes the temporary settings with which a former primary is started.
    static void isolate(Trio trio, int id) throws Exception {
        trio.sh(
                """
                cd d%d; printf "%%s = ''\\n" primary_conninfo restore_command |
                    tee pgwatchdog.overrides >>postgresql.auto.conf
                """
                        .formatted(id));
    }
}
