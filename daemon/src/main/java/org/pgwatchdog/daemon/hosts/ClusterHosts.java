package org.pgwatchdog.daemon.hosts;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.hosts.HostList.Entry;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;

/// The hosts of the nodes and backends, as the daemon or the configuration files list them.
public record ClusterHosts(HostList nodes, HostList backends) {
    public static final ClusterHosts NONE = of(List.of(), List.of());

    private static final Duration LIMIT = Duration.ofSeconds(5);

    public static ClusterHosts of(List<Entry> nodes, List<Entry> backends) {
        return new ClusterHosts(new HostList("node", nodes), new HostList("backend", backends));
    }

    public static ClusterHosts of(WatchdogSettings settings) {
        return of(
                settings.cluster().nodes().stream()
                        .map(one -> new Entry(one.id().value(), one.host(), one.wdPort()))
                        .toList(),
                settings.bridge().backends().stream()
                        .map(one -> new Entry(one.id(), one.host(), one.port()))
                        .toList());
    }

    /// Asks the daemon, because it will act on the numbers, and the files may have changed since it read them. Reads the
    /// files only if the daemon is not reachable.
    ///
    /// @throws IOException if the daemon runs but does not answer
    /// @throws IllegalArgumentException if there is neither a daemon nor a readable configuration
    public static ClusterHosts find(Path socket, List<Path> files) throws IOException {
        try {
            ControlAnswer answer =
                    ControlClient.exchange(socket, new ControlRequest.Hosts(), LIMIT);
            if (!answer.done()) {
                // Release 0.1.0 has only the status, for which it contacts all servers.
                answer = ControlClient.exchange(socket, new ControlRequest.Status(), LIMIT);
            }
            if (!answer.done()) {
                throw new IOException(answer.text());
            }
            JsonIn json = JsonIn.of(answer.data());
            return of(parse(json, "nodes", "wdPort"), parse(json, "backends", "port"));
        } catch (ControlClient.UnreachableException e) {
            return read(files);
        }
    }

    /// The number for a value of `--node-id`. That option selects the daemon, so only the files can be used.
    ///
    /// @throws IllegalArgumentException as [HostList#resolve] does, or if the files cannot be read
    public static int nodeId(String argument, List<Path> files) {
        return HostList.number(argument).orElseGet(() -> read(files).nodes().resolve(argument));
    }

    private static ClusterHosts read(List<Path> files) {
        if (files.isEmpty()) {
            throw new IllegalArgumentException("a host name requires a running daemon or -f FILE");
        }
        PgpoolConf conf = PgpoolConf.read(files);
        if (!conf.problems().isEmpty()) {
            throw new IllegalArgumentException(
                    "cannot read the host names: " + conf.problems().getFirst());
        }
        List<Entry> nodes = numbered(conf, "hostname", "wd_port");
        return of(
                // With the parameters of Pgpool-II 3.x, the local node is always number 0.
                nodes.isEmpty() ? List.of(entry(conf, 0, "wd_hostname", "wd_port")) : nodes,
                numbered(conf, "backend_hostname", "backend_port"));
    }

    private static List<Entry> numbered(PgpoolConf conf, String host, String port) {
        return IntStream.rangeClosed(0, NodeId.MAX)
                .mapToObj(id -> entry(conf, id, host + id, port + id))
                .filter(one -> !one.host().isEmpty())
                .toList();
    }

    private static Entry entry(PgpoolConf conf, int id, String host, String port) {
        return new Entry(
                id,
                conf.value(host).orElse("").strip(),
                conf.value(port).flatMap(HostList::number).orElse(0));
    }

    private static List<Entry> parse(JsonIn json, String member, String port) {
        return json
                .optional(member, name -> json.members().getAsJsonArray(name).asList())
                .orElse(List.of())
                .stream()
                .map(JsonIn::of)
                .map(one -> new Entry(one.whole("id"), one.text("host"), one.whole(port)))
                .toList();
    }

    /// The members have the same names as in the status document.
    public JsonElement toJson() {
        return new JsonOut()
                .put("nodes", toJson(nodes, "wdPort"))
                .put("backends", toJson(backends, "port"))
                .tree();
    }

    private static List<JsonOut> toJson(HostList hosts, String port) {
        return hosts.entries().stream()
                .map(one ->
                        new JsonOut()
                                .put("id", one.id())
                                .put("host", one.host())
                                .put(port, one.port()))
                .toList();
    }
}
