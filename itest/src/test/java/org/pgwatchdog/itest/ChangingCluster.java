package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.tools.client.Status;

/// An [InstalledCluster] whose hosts join and leave by the commands of the manual, while clients write. A host's node number changes when
/// it joins again, so all numbers here are those of the hosts.
final class ChangingCluster implements AutoCloseable {
    static final String INSTALL = "apt install ./pgwatchdog_*.deb";
    private static final ManualPage HOSTS = new ManualPage("operate/hosts.md");

    final InstalledCluster hosts;
    final WritingClient client;
    private final SortedSet<Integer> members = new TreeSet<>();

    /// @param hosts a running cluster
    ChangingCluster(InstalledCluster hosts) {
        this.hosts = hosts;
        this.client = new WritingClient(hosts);
        members.addAll(hosts.backends());
        hosts.awaitStatus(status -> status.contains("no acknowledged commit would be lost"));
    }

    static String name(int host) {
        return "pg" + (host + 1);
    }

    List<Integer> members() {
        return List.copyOf(members);
    }

    void add(int host) {
        int sponsor = members.stream().filter(hosts::isRunning).toList().getLast();
        hosts.type(
                host,
                HOSTS.blockAfter("name any member")
                        .replace("pg1", name(sponsor) + " --node-id " + name(host)));
        members.add(host);
    }

    void remove(int host, int on) {
        if (hosts.isRunning(host)) {
            hosts.machine(host).expectDaemonExit();
        }
        assertThat(
                        hosts.type(
                                on,
                                HOSTS.blockAfter("name the running or failed member")
                                        .replace("pg1", name(host))))
                .contains("has been removed");
        members.remove(host);
    }

    /// Boots a former member, whose daemon must refuse to start.
    void bootFormer(int host) {
        hosts.powerOn(host);
        hosts.machine(host).expectDaemonExit();
    }

    /// The command of the manual that keeps only this host.
    static String forceCommand(int host) {
        return new ManualPage("failover/failures.md")
                .blockAfter("remains, run there:")
                .strip()
                .replace("pg3", name(host));
    }

    /// Returns the output of the command.
    String force(int host) {
        members.stream()
                .filter(other -> other != host && hosts.isRunning(other))
                .forEach(other -> hosts.machine(other).expectDaemonExit());
        members.retainAll(List.of(host));
        hosts.expect(List.of(), host);
        return hosts.type(host, forceCommand(host) + " --yes --json");
    }

    /// Types a command that must fail, and returns its output.
    String refusal(int host, String command) {
        return hosts.type(host, "if " + command + " 2>&1; then false; fi");
    }

    /// Waits until all members vote and are attached, checks all acknowledged rows, and returns the host of the primary.
    int awaitSound() {
        hosts.expect(List.of(), members.last());
        hosts.await(
                "the members " + members,
                () ->
                        members.stream()
                                .filter(host ->
                                        hosts.statusOn(host).filter(this::isComplete).isEmpty())
                                .findFirst()
                                .map(host -> "not yet on " + name(host)));
        client.awaitWrite();
        int primary =
                members.stream()
                        .filter(host -> hosts.sql(host, "SELECT pg_is_in_recovery()").equals("f"))
                        .findFirst()
                        .orElseThrow();
        List<String> acknowledged = client.acknowledged();
        assertThat(hosts.sql(primary, "SELECT n FROM written").lines())
                .as(Safety.ROWS)
                .containsAll(acknowledged);
        return primary;
    }

    private boolean isComplete(Status status) {
        return status.nodes().size() == members.size()
                && status.nodes().stream().allMatch(node -> "active".equals(node.stage()))
                && status.backends().stream().allMatch(Status.Backend::isAttached)
                && !status.problemCodes().contains("MEMBER_FILES_OUTDATED");
    }

    /// Waits until this host has stopped its daemon, and says why. Its server must not run as a primary.
    void awaitShutOut(int host) {
        hosts.await(
                "the refusal of " + name(host),
                () ->
                        Optional.of(hosts.sh(host, "pgwatchdog status 2>&1 || :"))
                                .filter(text ->
                                        !text.startsWith("this host is no longer a member")));
        assertThat(
                        hosts.machine(host)
                                .runAs("postgres", "psql", "-XAtc", "SELECT pg_is_in_recovery()")
                                .output())
                .as("SAFETY: a former member is no primary")
                .isNotEqualTo("f\n");
    }

    @Override
    public void close() {
        client.close();
    }
}
