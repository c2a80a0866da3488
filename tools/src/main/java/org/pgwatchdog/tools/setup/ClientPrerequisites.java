package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.ServedAddresses;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.ClusterLogins;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.tools.access.PoolRules;

/// What a PostgreSQL server of this host needs so that the right clients can log in, through Pgpool-II and at the primary address.
final class ClientPrerequisites {
    private final WatchdogSettings settings;
    private final ReplicationPlan plan;
    private final SetupRequest request;
    private final PoolAccess access;
    private final Path ownDirectory;
    private final List<FileChange> files = new ArrayList<>();

    ClientPrerequisites(
            WatchdogSettings settings,
            ReplicationPlan plan,
            SetupRequest request,
            PoolAccess access,
            Path ownDirectory) {
        this.settings = settings;
        this.plan = plan;
        this.request = request;
        this.access = access;
        this.ownDirectory = ownDirectory;
    }

    /// Adds what the server lacks. The process must have the privileges of the server's owner.
    ///
    /// @return the lines for the report
    SetupReport addTo(List<Lack> lacks, Prerequisites needs, int backend, LocalServer server)
            throws IOException {
        SetupReport report = new SetupReport();
        boolean isAsked = request.primaryIp().isPresent() || request.method().namesPrimaryAddress();
        boolean opens = isAsked && access.rules().filter(PoolRules::isOfNewCluster).isPresent();
        if (opens || request.replication().primary().isPresent()) {
            addRules(lacks, FileChange.read(needs.accessRules()), opens);
        }
        if (isAsked && !opens) {
            report.note(
                    "pg_hba.conf decides who can log in at the primary address, and setup adds no rule for clients to"
                            + " it; see \"Who can log in\" in docs/connect/clients.md");
        }
        Optional<String> address =
                settings.primaryIp()
                        .or(() ->
                                primaryDnsName()
                                        .filter(_ ->
                                                isAsked
                                                        || request.replication()
                                                                .primary()
                                                                .isPresent()));
        if (address.isPresent()) {
            var changes = new PrimaryAddressChanges(address.get(), ownDirectory);
            changes.look(
                    server,
                    plan.members().stream()
                            .filter(one -> one.backend() == backend)
                            .findFirst()
                            .orElseThrow()
                            .host(),
                    ServedAddresses.isTranslated(settings.vip()));
            for (Lack lack : changes.lacks()) {
                if (lacks.stream().noneMatch(other -> other.line().equals(lack.line()))) {
                    lacks.add(lack);
                }
            }
            report.addAll(changes.report());
            files.addAll(changes.files());
        }
        return report;
    }

    private Optional<String> primaryDnsName() {
        return settings.forPrimaryAddress()
                .map(primary -> primary.aws().route53().record())
                .flatMap(MethodOption.PRIMARY_DNS_NAME::normalize);
    }

    /// The rules are listed in the order of [ServerRules], for an operator who adds them by hand.
    private void addRules(List<Lack> lacks, String present, boolean opens) {
        int first = (int) lacks.stream().takeWhile(lack -> lack.place() != Place.ACCESS).count();
        access.rules()
                .flatMap(ServerRules::againstSuperusers)
                .filter(rule -> !ServerRules.isIn(present, rule))
                .ifPresent(rule -> lacks.add(first, rule));
        ServerRules.forPrimaryAddress(plan.user()).stream()
                .filter(rule -> opens && !ServerRules.isIn(present, rule))
                .forEach(lacks::add);
    }

    /// The files for PostgreSQL in pgwatchdog's own directory, after [#addTo].
    List<FileChange> files() {
        return files;
    }

    /// This pg_hba.conf with the rules among `lacks`.
    ///
    /// @param copied the text that takes the place of the file's content
    /// @throws SetupRefusal if an earlier rule would keep the new ones from working
    FileChange withRules(Path file, Optional<String> copied, List<Lack> lacks, LocalServer server)
            throws IOException, SetupRefusal {
        String present = copied.isPresent() ? copied.get() : FileChange.read(file);
        String kept =
                access.withdrawsDefault() ? ServerRules.withoutPrimaryAddress(present) : present;
        String text = ServerRules.with(kept, lacks);
        Optional<String> refused =
                lacks.stream().anyMatch(lack -> lack.place() == Place.ACCESS)
                        ? new ClusterLogins(plan, List.of()).refusedBy(text, server)
                        : Optional.empty();
        if (refused.isPresent()) {
            throw new SetupRefusal(
                    file
                            + " would still refuse "
                            + refused.get()
                            + ", because an earlier rule applies to that login. Nothing was changed. Put a rule with the method scram-sha-256 for that role in front of it, and run this command again");
        }
        return FileChange.edited(file, text, file);
    }

    /// The actions that leave the [SharedFiles] with this server for new hosts, if the options allow it.
    List<SetupPlan.Action> sharing(LocalServer server) {
        List<SetupPlan.Action> actions = new ArrayList<>();
        if (request.replication().editsPostgres() || request.access().updates()) {
            Path data = server.data().path();
            access.rules().ifPresent(rules -> actions.add(SharedFiles.storeRules(data, rules)));
            actions.add(SharedFiles.storePrimaryIp(data, settings.primaryIp()));
        }
        return actions;
    }
}
