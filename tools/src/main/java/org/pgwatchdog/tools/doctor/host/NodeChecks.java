package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.DiskReserve;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.history.StateDirectoryWatch;
import org.pgwatchdog.daemon.key.Keys;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `configuration`, `node-id`, `authkey`, `directories`: the basic configuration of this node.
record NodeChecks(NodeSubject subject) {
    private static final String KEY = "wd_authkey";
    private static final String FILE_PREFIX = "file:";

    /// The warnings of `check-config`.
    List<CheckFinding> configuration() {
        if (subject.warnings().isEmpty()) {
            return ok(subject.files().size() == 1
                            ? subject.files().getFirst() + " is valid"
                            : subject.files().size() + " files are valid")
                    .alone();
        }
        return subject.warnings().stream()
                .map(one ->
                        warn(one.toString(), "correct the line, then run pgwatchdog check-config"))
                .toList();
    }

    List<CheckFinding> identity() {
        WatchdogSettings settings = subject.settings();
        NodeAddress self = settings.cluster().localAddress();
        var names = new WrittenNames(subject);
        if (settings.peers().listenAddress().isPresent() || OwnAddress.isHere(self.host())) {
            return ok("node " + self.id() + " is " + self.host()).alone();
        }
        return fail(
                        names.ownHost()
                                + " = '"
                                + self.host()
                                + "' is not an address of this host, so "
                                + (names.isOld() ? "this name" : "node id " + self.id())
                                + " belongs to another host",
                        "correct " + names.identity() + ", or set wd_listen_address")
                .alone();
    }

    List<CheckFinding> key() {
        if (subject.settings().auth().key().isEmpty()) {
            return warn(
                            "wd_authkey is empty: any host that reaches the port can join the cluster and become the leader",
                            "stop all nodes, and set the same wd_authkey on each, preferably as file:PATH")
                    .alone();
        }
        WatchdogSettings.Auth auth = subject.settings().auth();
        List<CheckFinding> findings = new ArrayList<>();
        Keys.weakness(auth.key().reveal())
                .map(why ->
                        warn(
                                "wd_authkey is weak, because "
                                        + why
                                        + ": it can be guessed from one captured packet",
                                "pgwatchdog change-key"))
                .ifPresent(findings::add);
        if (!auth.accepted().isEmpty()) {
            findings.add(
                    warn(
                            "a change of the key is not complete: this node accepts two keys",
                            "pgwatchdog change-key; if you are changing the key by hand, complete the remaining steps"));
        }
        // If the key is in its own file, reading the configuration has already reported that
        // problem.
        PgpoolConf.read(subject.files())
                .find(KEY)
                .filter(entry -> !entry.value().startsWith(FILE_PREFIX))
                .map(ConfEntry::source)
                .filter(source -> isReadableByAll(source.file()))
                .map(source ->
                        warn(
                                "wd_authkey is stored in " + source + ", which every user can read",
                                "chmod 640 " + source.file() + ", or set wd_authkey = 'file:PATH'"))
                .ifPresent(findings::add);
        return okIfNone(findings, "wd_authkey is set");
    }

    List<CheckFinding> directories() {
        Map<Path, String> wanted = new LinkedHashMap<>();
        if (subject.settings().peers().protocol() == WatchdogSettings.Protocol.V4) {
            wanted.put(subject.settings().ipc().directory(), "wd_ipc_socket_dir");
        }
        wanted.putIfAbsent(subject.settings().control().directory(), "control_socket_dir");
        var findings = new ArrayList<CheckFinding>();
        wanted.forEach((directory, key) -> {
            if (!Files.isDirectory(directory)) {
                findings.add(
                        fail(
                                key + ": there is no directory " + directory,
                                "create it, owned by the daemon's user"));
            } else if (!Files.isWritable(directory)) {
                findings.add(
                        fail(
                                key + ": this user may not write to " + directory,
                                "run this as the daemon's user, or chown the directory"));
            }
        });
        Path state = subject.settings().control().stateDirectory();
        IOException problem = StateDirectoryWatch.write(state);
        if (problem != null) {
            findings.add(
                    fail(
                            "state_dir: cannot write to "
                                    + state
                                    + (new DiskReserve(state).problem().isPresent()
                                            ? ", so this node cannot vote: "
                                            : ", so this node depends on its reserved space and records no events: ")
                                    + problem.getMessage(),
                            "free some space on its disk, or mount it so that the daemon's user may write there"));
        }
        wanted.putIfAbsent(state, "state_dir");
        return okIfNone(
                findings,
                String.join(", ", wanted.keySet().stream().map(Path::toString).toList())
                        + " can be written to");
    }

    private static boolean isReadableByAll(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }
}
