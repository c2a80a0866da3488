package org.pgwatchdog.vip.aws.sdk;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.api.DnsName;
import org.pgwatchdog.vip.aws.api.DnsRecord;
import org.pgwatchdog.vip.aws.api.RecordChange;
import org.pgwatchdog.vip.aws.api.RecordTraits;
import org.pgwatchdog.vip.aws.api.RecordType;
import software.amazon.awssdk.services.route53.model.AliasTarget;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ChangeBatch;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/// Converts Route 53's record sets to the types of `aws.api`, and changes to requests. Pure.
final class RecordForms {
    private RecordForms() {}

    /// @param shared whether there are more with that name and type
    static DnsRecord record(DnsName name, RecordType type, ResourceRecordSet set, boolean shared) {
        String alias = set.aliasTarget() == null ? "" : set.aliasTarget().dnsName();
        String policy = policy(set);
        return new DnsRecord(
                name,
                type,
                Duration.ofSeconds(Objects.requireNonNullElse(set.ttl(), 0L)),
                set.resourceRecords().stream().map(ResourceRecord::value).toList(),
                alias.isEmpty() && policy.isEmpty() && !shared
                        ? Optional.empty()
                        : Optional.of(new RecordTraits(alias, policy, shared, set)));
    }

    private static String policy(ResourceRecordSet set) {
        var words = new ArrayList<String>();
        add(words, "record set", set.setIdentifier());
        add(words, "weight", set.weight());
        add(words, "failover", set.failoverAsString());
        add(words, "region", set.regionAsString());
        add(words, "health check", set.healthCheckId());
        return String.join(", ", words);
    }

    private static void add(List<String> words, String name, @Nullable Object value) {
        if (value != null) {
            words.add(name + " " + value);
        }
    }

    static ChangeBatch batch(List<RecordChange> changes, String comment) {
        return ChangeBatch.builder()
                .comment(comment)
                .changes(changes.stream().map(RecordForms::change).toList())
                .build();
    }

    private static Change change(RecordChange wanted) {
        return Change.builder()
                .action(ChangeAction.fromValue(wanted.action().name()))
                .resourceRecordSet(set(wanted))
                .build();
    }

    /// A deletion must repeat the whole record set. A new record set keeps the other properties of its predecessor.
    private static ResourceRecordSet set(RecordChange wanted) {
        DnsRecord record = wanted.record();
        Optional<ResourceRecordSet> before =
                record.traits().map(RecordTraits::form).map(ResourceRecordSet.class::cast);
        if (before.isPresent() && wanted.action() == RecordChange.Action.DELETE) {
            return before.get();
        }
        return before.map(ResourceRecordSet::toBuilder)
                .orElseGet(ResourceRecordSet::builder)
                .name(record.name().text())
                .type(RRType.fromValue(record.type().name()))
                .aliasTarget((AliasTarget) null)
                .ttl(record.ttl().toSeconds())
                .resourceRecords(
                        record.values().stream()
                                .map(value -> ResourceRecord.builder().value(value).build())
                                .toList())
                .build();
    }
}
