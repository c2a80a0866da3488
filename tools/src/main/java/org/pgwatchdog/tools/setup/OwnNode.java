package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.ConfConversion;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.daemon.hosts.HostList;

/// The node of the cluster that this host is.
///
/// @param id its number
/// @param reason how the number was determined, for people
/// @param isWritten whether the file `pgpool_node_id` already contains it
record OwnNode(int id, String reason, boolean isWritten) {
    /// Determines the node, in this order: the command line option, the node's own settings in an old pgpool.conf, the
    /// file beside pgpool.conf, the host's name and addresses.
    static OwnNode find(Optional<String> asked, Configuration conf, List<String> nodes, Host host)
            throws SetupRefusal {
        if (conf.isLegacy()) {
            return new OwnNode(0, "as wd_hostname says", true);
        }
        Path file = conf.readFile().resolveSibling(StandardFiles.NODE_ID_FILE);
        OptionalInt written = written(file);
        if (asked.isPresent()) {
            int id = resolve(asked.get(), conf, nodes);
            boolean same = written.equals(OptionalInt.of(id));
            return checked(new OwnNode(id, "--node-id says so", same), nodes);
        }
        OptionalInt converted = conf.convertedNode();
        if (converted.isPresent() && nodes.equals(conf.nodes())) {
            boolean same = written.equals(converted);
            return checked(
                    new OwnNode(converted.getAsInt(), "as wd_hostname and wd_port say", same),
                    nodes);
        }
        if (written.isPresent()) {
            return checked(new OwnNode(written.getAsInt(), file + " says so", true), nodes);
        }
        List<OwnNode> found = new ArrayList<>();
        for (int id = 0; id < nodes.size(); id++) {
            String node = nodes.get(id);
            if (isName(node, host.name())) {
                found.add(new OwnNode(id, "this host is called " + host.name(), false));
            } else if (host.networkOf(node).isPresent()) {
                found.add(new OwnNode(id, "this host has the address of " + node, false));
            }
        }
        if (found.size() != 1) {
            String wrong =
                    found.isEmpty()
                            ? "none of the nodes is this host, " + host.name()
                            : "several nodes are on this host";
            throw new SetupRefusal(
                    wrong
                            + ": "
                            + ConfConversion.numbered(nodes)
                            + "; give --node-id N, this node's number");
        }
        return found.getFirst();
    }

    private static int resolve(String argument, Configuration conf, List<String> nodes)
            throws SetupRefusal {
        List<HostList.Entry> entries = new ArrayList<>();
        for (int id = 0; id < nodes.size(); id++) {
            int port = conf.text("wd_port" + id).flatMap(HostList::number).orElse(0);
            entries.add(new HostList.Entry(id, nodes.get(id), port));
        }
        try {
            return new HostList("node", entries).resolve(argument);
        } catch (IllegalArgumentException e) {
            throw new SetupRefusal("--node-id: " + e.getMessage());
        }
    }

    private static OwnNode checked(OwnNode node, List<String> nodes) throws SetupRefusal {
        if (node.id() < 0 || node.id() >= nodes.size()) {
            throw new SetupRefusal(
                    "there is no node "
                            + node.id()
                            + ", though "
                            + node.reason()
                            + "; the nodes are "
                            + ConfConversion.numbered(nodes));
        }
        return node;
    }

    private static OptionalInt written(Path file) throws SetupRefusal {
        if (!Files.exists(file)) {
            return OptionalInt.empty();
        }
        try {
            String text = Files.readString(file).replace("\ufeff", "").strip();
            if (text.isEmpty()) {
                // As the packages of Pgpool-II for RHEL install it.
                return OptionalInt.empty();
            }
            if (text.matches("[0-9]{1,3}")) {
                return OptionalInt.of(Integer.parseInt(text));
            }
        } catch (IOException unreadable) {
            throw new SetupRefusal(
                    file + " cannot be read: " + unreadable.getClass().getSimpleName());
        }
        throw new SetupRefusal(file + " does not contain a number; write this node's ID into it");
    }

    private static boolean isName(String node, String name) {
        return node.equalsIgnoreCase(name)
                || node.toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + ".");
    }
}
