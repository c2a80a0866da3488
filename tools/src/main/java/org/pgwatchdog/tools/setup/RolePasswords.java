package org.pgwatchdog.tools.setup;

import static org.pgwatchdog.daemon.failover.DerivedLogins.PRIVILEGED_ROLE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.session.Credential;

/// The passwords of the PostgreSQL roles that [RoleLines] has chosen: in `pool_passwd`, and on the primary.
final class RolePasswords {
    private final WatchdogSettings settings;
    private final ReplicationPlan plan;
    private final RoleLines roles;
    private final SetupReport report = new SetupReport();
    private final List<FileChange> files = new ArrayList<>();
    private final List<SetupPlan.Action> actions = new ArrayList<>();

    /// The entries that `pool_passwd` lacks, by user.
    private final Map<String, String> entries = new LinkedHashMap<>();

    private boolean updatesRoles;
    private boolean lacking;
    private boolean needsSecondRun;
    private String password = "";

    RolePasswords(WatchdogSettings settings, ReplicationPlan plan, RoleLines roles) {
        this.settings = settings;
        this.plan = plan;
        this.roles = roles;
    }

    SetupReport report() {
        return report;
    }

    List<FileChange> files() {
        return files;
    }

    List<SetupPlan.Action> actions() {
        return actions;
    }

    /// Whether an entry is missing that `--edit-pgpool` would write.
    boolean isLacking() {
        return lacking;
    }

    /// Whether `--update-roles` can block the privileged role only after a restart.
    boolean needsSecondRun() {
        return needsSecondRun;
    }

    /// All that a server lacks, including the role for checks.
    ///
    /// @param everybody see [Prerequisites#lacks]
    List<Prerequisites.Lack> lacks(Prerequisites needs, boolean everybody)
            throws IOException, SetupRefusal {
        List<Prerequisites.Lack> lacks =
                new ArrayList<>(needs.lacks(everybody || admitsClients(needs)));
        Optional<DerivedLogins> check = checkLogins();
        if (check.isPresent()) {
            List<Prerequisites.Lack> missing = needs.ofCheckRole(check.get().checkRole());
            if (updatesRoles && !missing.isEmpty() && needs.isStandby()) {
                throw new SetupRefusal(
                        "the role "
                                + check.get().checkRole()
                                + " does not exist yet: run this command on the primary's host first");
            }
            lacks.addAll(missing);
        }
        if (replacesPassword() && needs.hasRole() && !needs.isStandby()) {
            lacks.add(
                    new Prerequisites.Lack(
                            Prerequisites.Place.ROLE,
                            "ALTER ROLE " + PRIVILEGED_ROLE + " LOGIN;",
                            "with the password that belongs to the new key"));
        }
        return lacks;
    }

    /// What makes the roles independent of `PUBLIC`. A role that the operator has chosen for the checks is not changed.
    List<Prerequisites.Lack> ownPrivileges(Prerequisites needs) throws IOException {
        List<Prerequisites.Lack> lacks = new ArrayList<>(needs.ownPrivileges());
        Optional<String> checkRole = checkLogins().map(DerivedLogins::checkRole);
        for (String role : DerivedLogins.checkUsers(settings.bridge())) {
            if (checkRole.equals(Optional.of(role))
                    || (role.equals(PRIVILEGED_ROLE) && role.equals(plan.user()))) {
                List<String> databases =
                        DerivedLogins.checkLogins(settings.bridge())
                                .filter(login -> login.user().equals(role))
                                .map(login ->
                                        login.database().isEmpty() ? "postgres" : login.database())
                                .toList();
                lacks.addAll(needs.ownPrivilegesOfChecks(role, databases));
            }
        }
        return lacks;
    }

    /// Whether an earlier `setup` has admitted all users from the hosts of the cluster. A new host or address then needs the
    /// same entry, because its Pgpool-II serves the clients when it holds the virtual IP.
    private static boolean admitsClients(Prerequisites needs) throws IOException {
        return FileChange.read(needs.accessRules())
                .lines()
                .anyMatch(
                        line -> line.startsWith("host all all ") && line.contains("# pgwatchdog"));
    }

    /// Creates the missing roles and grants the missing privileges.
    void grant(Prerequisites needs, List<Prerequisites.Lack> lacks) throws IOException {
        Map<String, String> passwords = new HashMap<>();
        if (!password.isEmpty() && (replacesPassword() || !needs.hasRole())) {
            passwords.put(plan.user(), password);
        }
        Optional<DerivedLogins> check = checkLogins();
        if (check.isPresent() && !needs.ofCheckRole(check.get().checkRole()).isEmpty()) {
            passwords.put(check.get().checkRole(), check.get().checkPassword());
        }
        needs.grant(lacks, passwords);
    }

    private boolean replacesPassword() {
        return roles.followsNewKey()
                && roles.filePassword().equals(roles.logins().map(DerivedLogins::password));
    }

    /// Empty unless the checks use the role of the current key.
    private Optional<DerivedLogins> checkLogins() {
        return roles.logins()
                .filter(logins ->
                        DerivedLogins.checkUsers(settings.bridge()).contains(logins.checkRole()));
    }

    void plan(SetupRequest setup, Path poolFile) throws IOException {
        updatesRoles = setup.replication().updatesRoles();
        password = roles.password(plan);
        roles.doubt().ifPresent(report::note);
        Optional<Path> file = roles.poolPasswd();
        if (file.isEmpty()) {
            return;
        }
        Optional<DerivedLogins> check = checkLogins();
        if (check.isPresent()
                && roles.entryOf(check.get().checkRole()) instanceof Credential.None) {
            entries.put(check.get().checkRole(), "TEXT" + check.get().checkPassword());
        }
        if (plan.user().equals(PRIVILEGED_ROLE)) {
            planPrivilegedEntry();
        }
        if (entries.isEmpty()) {
            return;
        }
        report.add("for pgpool's own " + file.get() + ":");
        entries.forEach((user, entry) ->
                report.add(
                        "  "
                                + user
                                + ":"
                                + (entry.equals(DerivedLogins.BLOCKED)
                                        ? entry + "   # blocks this role in Pgpool-II"
                                        : "TEXT...   # a password that each host derives from wd_authkey")));
        lacking = !setup.editsPool();
        if (setup.editsPool()) {
            files.add(withEntries(file.get(), poolFile));
            SetupPlan.Action close = () -> closeToOthers(file.get(), poolFile);
            actions.add(close.incidental());
        }
    }

    private void planPrivilegedEntry() throws IOException {
        boolean hasOwnPassword = !plan.password().configured().isEmpty();
        if (!hasOwnPassword) {
            if (roles.entryOf(PRIVILEGED_ROLE) instanceof Credential.None) {
                password = roles.logins().orElseThrow().password();
                entries.put(PRIVILEGED_ROLE, "TEXT" + password);
            }
            return;
        }
        if (!(updatesRoles || roles.filePassword().isPresent())
                || roles.hasOtherUse()
                || DerivedLogins.checkUsers(settings.bridge()).contains(PRIVILEGED_ROLE)) {
            return;
        }
        Credential entry = roles.entryOf(PRIVILEGED_ROLE);
        if (entry instanceof Credential.None) {
            entries.put(PRIVILEGED_ROLE, DerivedLogins.BLOCKED);
        } else if (updatesRoles && !DerivedLogins.isBlocked(entry)) {
            needsSecondRun = roles.neededPoolEntry();
            if (!needsSecondRun) {
                entries.put(PRIVILEGED_ROLE, DerivedLogins.BLOCKED);
            }
        }
    }

    /// The file with each entry in the place of the user's lines, or else at its end.
    private FileChange withEntries(Path file, Path like) throws IOException {
        String text = FileChange.read(file);
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String line = entry.getKey() + ":" + entry.getValue();
            Matcher present = Pattern.compile("(?m)^" + entry.getKey() + ":.*$").matcher(text);
            text =
                    present.find()
                            ? present.replaceAll(line)
                            : text
                                    + (text.isEmpty() || text.endsWith("\n") ? "" : "\n")
                                    + line
                                    + "\n";
        }
        return FileChange.edited(file, text, like);
    }

    private static String closeToOthers(Path file, Path poolFile) throws IOException {
        int mode = FileMetadata.like(file).mode();
        if ((mode & 0004) == 0) {
            return "";
        }
        ServiceUser user =
                ServiceUser.ofThisHost()
                        .orElse(new ServiceUser(Files.getOwner(poolFile).getName()));
        FileMetadata.ownedBy(FileChange.uidOf(user.name()), (mode & ~0004) | 0040)
                .applyTo(DurableFiles.followLinks(file));
        DurableFiles.sync(file);
        return "changed: only " + user.name() + " may read " + file;
    }
}
