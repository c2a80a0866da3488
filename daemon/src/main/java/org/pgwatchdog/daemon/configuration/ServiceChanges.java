package org.pgwatchdog.daemon.configuration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.daemon.configuration.ServiceCommand.Password;
import org.pgwatchdog.daemon.configuration.ServiceCommand.Result;
import org.pgwatchdog.daemon.servicefiles.CheckedChange;
import org.pgwatchdog.daemon.servicefiles.ClientRule;
import org.pgwatchdog.daemon.servicefiles.Item;
import org.pgwatchdog.daemon.servicefiles.PoolHba;
import org.pgwatchdog.daemon.servicefiles.PoolPasswords;
import org.pgwatchdog.daemon.servicefiles.ServiceChange;
import org.pgwatchdog.daemon.servicefiles.ServiceTexts;
import org.pgwatchdog.daemon.servicefiles.SettableParameters;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Kind;

/// Turns one command of `pgwatchdog config` or `pgwatchdog access` into changes, and rolls them out. If it also changes PostgreSQL, both parts are
/// validated before either is made. Blocks, with a limit for each node. One thread.
final class ServiceChanges {
    private final ServiceCommand command;
    private final ServiceRollout rollout;
    private final Servers servers;
    private final ServiceTexts texts;
    private final List<String> warnings = new ArrayList<>();

    /// The PostgreSQL servers of the cluster.
    interface Servers {
        /// The change that gives all servers the access rules of this host.
        ConfigurationChange ownRules() throws IOException;

        /// `max_connections` in the files of this host's server.
        int maxConnections() throws IOException;

        /// Validates or makes a change on all servers.
        ConfigurationResult change(ConfigurationChange change, boolean apply) throws IOException;

        /// Requires that the primary has this role, and sets its password if one is given.
        void changeRole(String user, Optional<String> password) throws IOException;
    }

    /// @param texts the files of this host
    ServiceChanges(
            ServiceCommand command, ServiceRollout rollout, Servers servers, ServiceTexts texts) {
        this.command = command;
        this.rollout = rollout;
        this.servers = servers;
        this.texts = texts;
    }

    Result set() throws IOException {
        Optional<String> objection =
                SettableParameters.objectionTo(command.name(), command.value());
        if (objection.isPresent()) {
            throw new IOException(objection.get());
        }
        ChangeWarnings.aboutService(command.name(), command.value()).ifPresent(warnings::add);
        return run(Optional.empty(), List.of(assignment(command.name(), command.value())));
    }

    private ServiceChange assignment(String name, String value) {
        Item item = Item.parameter(name);
        return new ServiceChange(
                item,
                Optional.of(value),
                stored(item)
                        .filter(one -> !one.releases())
                        .map(ServiceChange::original)
                        .orElse(texts.value(item)),
                false);
    }

    private Optional<ServiceChange> stored(Item item) {
        return rollout.known().stream().filter(one -> one.item().equals(item)).findFirst();
    }

    Result reset() throws IOException {
        Item item = Item.parameter(command.name());
        ServiceChange last =
                stored(item)
                        .orElseThrow(() ->
                                new IOException(
                                        SettableParameters.objectionTo(command.name())
                                                .orElse(
                                                        command.name()
                                                                + " has not been changed with pgwatchdog config set")));
        return run(
                Optional.empty(),
                List.of(new ServiceChange(item, last.original(), last.original(), true)));
    }

    /// `max_connections` is never lowered, because other clients may connect to PostgreSQL directly.
    Result maxClients() throws IOException {
        var limit = new ClientLimit(command.number());
        PgpoolConf pool = texts.pool();
        int cached =
                pool.value("connection_cache").filter(PgpoolConf::isOff).isPresent()
                        ? 0
                        : CheckedChange.number(pool, "max_pool", 4);
        int connections = Math.max(limit.connections(cached), servers.maxConnections());
        int processes = limit.clients() + CheckedChange.number(pool, "reserved_connections", 0);
        return run(
                Optional.of(
                        ConfigurationChange.of(
                                Kind.SET, "max_connections", Integer.toString(connections))),
                List.of(assignment("num_init_children", Integer.toString(processes))));
    }

    Result allow() throws IOException {
        ClientRule client = Objects.requireNonNull(command.client());
        List<ServiceChange> changes = new ArrayList<>(passwordEntry());
        Optional<ConfigurationChange> direct = Optional.empty();
        if (client.direct()) {
            ConfigurationChange own = servers.ownRules();
            requireSameRules(
                    "pg_hba.conf or pg_ident.conf",
                    servers.change(own, false).outcomes().stream()
                            .anyMatch(one ->
                                    one.effect() == Effect.CHANGED
                                            && one.details().stream()
                                                    .anyMatch(line -> !line.startsWith(" "))));
            direct =
                    Optional.of(
                            new ConfigurationChange(
                                    Kind.RULES,
                                    "",
                                    "",
                                    client.addToServer(own.hba()),
                                    own.ident()));
        }
        if (client.throughPool() && usesPoolRules()) {
            requireSameRules(
                    PoolHba.FILE,
                    rollout.reports().stream()
                                    .filter(one -> one.problem().isEmpty())
                                    .map(one -> one.values().getOrDefault(PoolHba.FILE, ""))
                                    .distinct()
                                    .count()
                            > 1);
            changes.add(
                    ServiceChange.to(
                            Item.RULES, client.addToPool(texts.value(Item.RULES).orElse(""))));
        }
        return run(direct, changes);
    }

    private boolean usesPoolRules() {
        boolean isEnabled = texts.pool().isOn("enable_pool_hba", false);
        if (!isEnabled) {
            warnings.add("pool_hba.conf is left as it is, because enable_pool_hba is off");
        }
        return isEnabled;
    }

    /// The new files are made from those of this host, and would otherwise discard a rule that only another host has.
    private static void requireSameRules(String file, boolean differ) throws IOException {
        if (differ) {
            throw new IOException(
                    "the hosts differ in "
                            + file
                            + "; first run pgwatchdog access apply on the host whose rules are right");
        }
    }

    Result password() throws IOException {
        return run(Optional.empty(), passwordEntry());
    }

    /// A Pgpool-II that has started without a key would refuse the user until its restart, so the entry is then not encrypted.
    private List<ServiceChange> passwordEntry() throws IOException {
        Password password = command.password();
        if (password == null) {
            return List.of();
        }
        Item item = Item.password(command.name());
        servers.changeRole(command.name(), Optional.empty());
        List<ServiceChange> encrypted =
                List.of(ServiceChange.to(item, PoolPasswords.entryFor(password.text(), true)));
        if (password.requiresEncryption() || !rollout.check(encrypted).needsRestart()) {
            return encrypted;
        }
        warnings.add(
                "the password is not encrypted in pool_passwd, because Pgpool-II has started without a .pgpoolkey; to change that, repeat the command with --encrypt, and run pgwatchdog config restart");
        return List.of(ServiceChange.to(item, PoolPasswords.entryFor(password.text(), false)));
    }

    /// Also removes the users that this host does not have.
    Result applyAccess() throws IOException {
        texts.requirePortable();
        boolean copiesRules = usesPoolRules();
        List<ServiceChange> changes = new ArrayList<>(texts.access());
        changes.removeIf(one -> one.item().equals(Item.RULES) && !copiesRules);
        Stream.concat(
                        rollout.reports().stream()
                                .flatMap(one -> one.users().stream())
                                .map(Item::password),
                        rollout.known().stream()
                                .filter(one ->
                                        one.item().type() == Item.Type.PASSWORD
                                                && one.value().isPresent())
                                .map(ServiceChange::item))
                .distinct()
                .filter(item -> texts.value(item).isEmpty())
                .forEach(item ->
                        changes.add(
                                new ServiceChange(item, Optional.empty(), Optional.empty(), true)));
        return run(Optional.of(servers.ownRules()), changes);
    }

    private Result run(Optional<ConfigurationChange> ofServers, List<ServiceChange> changes)
            throws IOException {
        var checked =
                new Result(
                        ofServers.isPresent() ? servers.change(ofServers.get(), false) : null,
                        changes.isEmpty() ? null : rollout.check(changes),
                        warnings,
                        false);
        if (command.isDryRun() || checked.isRefused()) {
            return checked;
        }
        ConfigurationResult first =
                ofServers.isPresent() ? servers.change(ofServers.get(), true) : null;
        if (changes.isEmpty() || (first != null && !first.with(Effect.REFUSED).isEmpty())) {
            return new Result(first, null, warnings, true);
        }
        Password password = command.password();
        try {
            if (password != null) {
                servers.changeRole(command.name(), Optional.of(password.text()));
            }
        } catch (IOException e) {
            throw new IncompleteException(
                    "pool_passwd was not changed, but the role may have the new password; repeat the command: "
                            + e.getMessage(),
                    e);
        }
        ConfigurationResult second = rollout.apply(password != null);
        if (password != null && !second.with(Effect.REFUSED).isEmpty()) {
            warnings.add(
                    "the role has the new password, so its clients cannot log in where pool_passwd was not changed; repeat the command");
        }
        return new Result(first, second, warnings, true);
    }

    /// A failure after a part of the change was made.
    static final class IncompleteException extends IOException {
        private static final long serialVersionUID = 1;

        IncompleteException(String message, IOException cause) {
            super(message, cause);
        }
    }
}
