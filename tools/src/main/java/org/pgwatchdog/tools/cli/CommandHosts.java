package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.hosts.HostLabels;
import org.pgwatchdog.daemon.hosts.HostList;

/// The host names in the arguments and the output of one command. They are requested only when needed. Thread-safe.
final class CommandHosts {
    /// Where the hosts come from.
    interface Source {
        ClusterHosts get() throws IOException, BadConfiguration;
    }

    private final Source source;
    private @Nullable ClusterHosts known;

    CommandHosts(Source source) {
        this.source = source;
    }

    /// The number of the node that the argument identifies.
    int node(String argument) throws IOException, BadConfiguration {
        return resolve(argument, ClusterHosts::nodes);
    }

    /// The number of the backend that the argument identifies; -1 if it was omitted.
    int backend(@Nullable String argument) throws IOException, BadConfiguration {
        return argument == null ? -1 : resolve(argument, ClusterHosts::backends);
    }

    private synchronized int resolve(String argument, Function<ClusterHosts, HostList> kind)
            throws IOException, BadConfiguration {
        Optional<Integer> number = HostList.number(argument);
        if (number.isPresent()) {
            return number.get();
        }
        try {
            known = source.get();
            return kind.apply(known).resolve(argument);
        } catch (IllegalArgumentException e) {
            throw new BadConfiguration(Terminal.harmless("pgwatchdog: " + e.getMessage()));
        }
    }

    /// Applies [HostLabels] to each line.
    String label(String text) {
        return Stream.of(text.split("\n", -1))
                .map(line -> HostLabels.add(line, this::known))
                .collect(Collectors.joining("\n"));
    }

    /// No hosts if they cannot be determined, because a message is still useful with numbers alone.
    synchronized ClusterHosts known() {
        if (known == null) {
            try {
                known = source.get();
            } catch (IOException | BadConfiguration | IllegalArgumentException _) {
                known = ClusterHosts.NONE;
            }
        }
        return known;
    }
}
