package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.session.Credential;

/// The passwords of the PostgreSQL roles that `manage_replication` needs, and the files that store them.
final class RolePasswords {
    /// The default of `replication_user`. `setup` chooses a password only for this role.
    static final String OWN_USER = "pgwatchdog";

    private final WatchdogSettings settings;
    private final ReplicationPlan plan;
    private final List<String> report = new ArrayList<>();
    private final List<FileChange> files = new ArrayList<>();
    private final List<SetupPlan.Action> actions = new ArrayList<>();
    private boolean lacking;
    private String password = "";

    RolePasswords(WatchdogSettings settings, ReplicationPlan plan) {
        this.settings = settings;
        this.plan = plan;
    }

    List<String> report() {
        return report;
    }

    List<FileChange> files() {
        return files;
    }

    List<SetupPlan.Action> actions() {
        return actions;
    }

    /// Whether a password is missing that `--edit-pgpool` would write.
    boolean isLacking() {
        return lacking;
    }

    /// Creates the missing roles and grants the missing privileges.
    void grant(Prerequisites needs, List<Prerequisites.Lack> lacks) throws IOException {
        needs.grant(lacks, password);
    }

    /// Every host derives the same password from the cluster's key, so it need not be copied between hosts.
    void plan(SetupRequest setup, Path poolFile) throws IOException {
        Credential known = plan.password().resolve(plan.user());
        if (known instanceof Credential.Clear(String clear)) {
            password = clear;
        }
        Optional<Path> file = settings.bridge().passwordFile().map(setup::onDisk);
        if (!(known instanceof Credential.None)
                || !plan.user().equals(OWN_USER)
                || file.isEmpty()) {
            return;
        }
        password = settings.auth().authentication().digest("password of " + OWN_USER);
        report.add("for pgpool's own " + file.get() + ":");
        report.add("  " + OWN_USER + ":TEXT...   # a password that each host makes of wd_authkey");
        if (setup.editsPool()) {
            files.add(
                    PostgresChanges.appended(
                            file.get(), List.of(OWN_USER + ":TEXT" + password), poolFile));
            actions.add(() -> closeToOthers(file.get(), poolFile));
        } else {
            lacking = true;
        }
    }

    private static String closeToOthers(Path file, Path poolFile) throws IOException {
        Set<PosixFilePermission> rights = Files.getPosixFilePermissions(file);
        if (!rights.remove(PosixFilePermission.OTHERS_READ)) {
            return "";
        }
        rights.add(PosixFilePermission.GROUP_READ);
        ServiceUser user =
                ServiceUser.ofThisHost()
                        .orElse(new ServiceUser(Files.getOwner(poolFile).getName()));
        FileChange.giveTo(user.name(), file);
        Files.setPosixFilePermissions(file, rights);
        return "changed: only " + user.name() + " may read " + file;
    }
}
