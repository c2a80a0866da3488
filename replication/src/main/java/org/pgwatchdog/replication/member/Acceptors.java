package org.pgwatchdog.replication.member;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.RecordCopy;

/// The members that one read or write of the cluster record asks, and the rules for counting their answers.
///
/// If the record stores the members, each version names the voters that decide about it. Answers are sufficient if they are a quorum
/// according to the latest version among them.
///
/// @param byId by node number
/// @param installed the latest members that are known to have taken effect
public record Acceptors(SortedMap<Integer, RecordMember> byId, Members installed) {
    /// The acceptors of a cluster whose members are in the configuration files.
    public static Acceptors configured(List<RecordMember> members) {
        SortedMap<Integer, RecordMember> byId = new TreeMap<>();
        members.forEach(member -> byId.put(byId.size(), member));
        return new Acceptors(byId, Members.NONE);
    }

    int size() {
        return byId.size();
    }

    /// Whether the record stores the members, according to this node or to any of these copies.
    boolean areStored(Map<Integer, FullCopy> answers) {
        return installed.isStored()
                || answers.values().stream().anyMatch(one -> one.record().members().isStored());
    }

    /// The latest of these copies; empty if they are too few to exclude that a later one has taken effect.
    Optional<FullCopy> latest(Map<Integer, FullCopy> answers) {
        if (!areStored(answers)) {
            return FullCopy.latest(answers.values(), size());
        }
        List<FullCopy> copies = answers.values().stream().filter(this::isTrusted).toList();
        return FullCopy.latest(copies, copies.size())
                .filter(latest -> isConclusive(answers, latest.record()));
    }

    /// The latest of these copies; empty unless they include a majority at this site, and have the installed members.
    Optional<FullCopy> latestAt(String site, Map<Integer, FullCopy> answers) {
        Map<Integer, FullCopy> trusted = trustedAmong(answers);
        return FullCopy.latest(trusted.values(), trusted.size())
                .filter(latest ->
                        latest.record().members().equals(installed)
                                && installed.isMajorityAt(site, trusted.keySet()));
    }

    /// Only these of the acceptors.
    Acceptors only(Collection<Integer> ids) {
        SortedMap<Integer, RecordMember> some = new TreeMap<>(byId);
        some.keySet().retainAll(ids);
        return new Acceptors(some, installed);
    }

    private Map<Integer, FullCopy> trustedAmong(Map<Integer, FullCopy> answers) {
        Map<Integer, FullCopy> trusted = new TreeMap<>(answers);
        trusted.values().removeIf(copy -> !isTrusted(copy));
        return trusted;
    }

    /// A blank copy may have been lost, and one from before a forced change may have been written by the lost hosts.
    private boolean isTrusted(FullCopy copy) {
        return copy.supported()
                && !copy.base().isBlank()
                && copy.record().members().descendsFrom(installed);
    }

    private boolean isConclusive(Map<Integer, FullCopy> answers, FullRecord latest) {
        Map<Integer, FullCopy> trusted = trustedAmong(answers);
        return !installed.supersedes(latest.members())
                && isQuorum(answers.size() == size() ? answers : trusted, latest.members());
    }

    /// Whether those that have answered can decide for these members. A downgraded node would not store the members.
    boolean isQuorum(Map<Integer, FullCopy> answers, Members members) {
        return members.isStored()
                ? members.isQuorum(
                        answers.entrySet().stream()
                                .filter(one -> one.getValue().supported())
                                .map(Map.Entry::getKey)
                                .toList())
                : RecordCopy.isMajority(answers.size(), size());
    }
}
