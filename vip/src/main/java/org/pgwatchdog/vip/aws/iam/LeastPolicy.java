package org.pgwatchdog.vip.aws.iam;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.pgwatchdog.vip.aws.AwsVipSettings;
import org.pgwatchdog.vip.aws.AwsVipSettings.ElasticIpSettings;
import org.pgwatchdog.vip.aws.HostedRecord;
import org.pgwatchdog.vip.aws.Route53Settings;
import org.pgwatchdog.vip.aws.RouteTableSettings;
import org.pgwatchdog.vip.aws.iam.PolicyStatement.Condition;

/// The least permissions that a configuration needs, as policy statements. All nodes of a cluster share one policy, so
/// it does not name their network interfaces.
///
/// A role for the route tables or for the DNS record has its own policy, and the policy of the nodes then allows to
/// assume that role. AWS cannot restrict Describe actions to single resources.
///
/// @param vip the methods and their settings
/// @param zoneCheck `aws_az_check`
/// @param roleArn `aws_role_arn`, empty for none
/// @param route53RoleArn `aws_route53_role_arn`, empty for none
/// @param own the account and region of the nodes
/// @param network the networks of the nodes, which bound what may be done to network interfaces
public record LeastPolicy(
        AwsVipSettings vip,
        boolean zoneCheck,
        String roleArn,
        String route53RoleArn,
        Arns own,
        InstanceAccount.Network network) {
    private static final String ANY = "*";
    private static final int ACCOUNT_FIELD = 4;

    /// A policy without a role for the DNS record.
    public LeastPolicy(AwsVipSettings vip, boolean zoneCheck, String roleArn, Arns own) {
        this(vip, zoneCheck, roleArn, "", own);
    }

    /// A policy for nodes whose networks are not known.
    public LeastPolicy(
            AwsVipSettings vip,
            boolean zoneCheck,
            String roleArn,
            String route53RoleArn,
            Arns own) {
        this(vip, zoneCheck, roleArn, route53RoleArn, own, InstanceAccount.Network.UNKNOWN);
    }

    /// The permissions of the nodes themselves; empty if they need none.
    public List<PolicyStatement> ofNode() {
        var statements = new ArrayList<PolicyStatement>();
        reads().ifPresent(statements::add);
        vip.routeTable()
                .ifPresent(tables -> {
                    if (roleArn.isEmpty()) {
                        statements.add(routes(tables, own));
                    }
                    if (tables.fixSourceDestCheck()) {
                        statements.add(sourceDestCheck());
                    }
                });
        vip.elasticIp().ifPresent(eip -> statements.add(elasticIp(eip)));
        if (vip.secondaryAddress()) {
            statements.add(
                    onInterfaces(
                            "SecondaryAddress",
                            List.of(
                                    "ec2:AssignPrivateIpAddresses",
                                    "ec2:UnassignPrivateIpAddresses"),
                            within("subnet", "ec2:Subnet", network.subnetId())));
        }
        if (route53RoleArn.isEmpty()) {
            statements.addAll(ofRecord());
        }
        if (vip.routeTable().isPresent() && !roleArn.isEmpty()) {
            statements.add(allow("RouteTableRole", List.of("sts:AssumeRole"), roleArn));
        }
        if (vip.route53().isPresent() && !route53RoleArn.isEmpty()) {
            statements.add(allow("Route53Role", List.of("sts:AssumeRole"), route53RoleArn));
        }
        return statements;
    }

    /// The additional permission of `pgwatchdog doctor --fix`; empty if it has nothing to mend, or if the nodes have it
    /// anyway.
    public Optional<PolicyStatement> ofDoctorsFix() {
        return vip.routeTable()
                .filter(tables -> !tables.fixSourceDestCheck())
                .map(_ -> sourceDestCheck());
    }

    /// Only that attribute. AWS documents its name as its API writes it, and says nothing of upper and lower case.
    private PolicyStatement sourceDestCheck() {
        var conditions = new ArrayList<Condition>();
        conditions.add(
                new Condition(
                        "StringEqualsIgnoreCase", "ec2:Attribute", List.of("SourceDestCheck")));
        conditions.addAll(within("vpc", "ec2:Vpc", vpcId()));
        return onInterfaces(
                "SourceDestCheck", List.of("ec2:ModifyNetworkInterfaceAttribute"), conditions);
    }

    private String vpcId() {
        return vip.routeTable()
                .map(RouteTableSettings::vpcId)
                .filter(id -> !id.isEmpty())
                .orElse(network.vpcId());
    }

    private PolicyStatement onInterfaces(
            String sid, List<String> actions, List<Condition> conditions) {
        return new PolicyStatement(
                sid, actions, List.of(own.ec2("network-interface", ANY)), conditions);
    }

    /// The condition that an interface lies in that network, which may belong to another account; none if it is unknown.
    private List<Condition> within(String type, String key, String id) {
        return id.isEmpty()
                ? List.of()
                : List.of(
                        new Condition(
                                "ArnLike",
                                key,
                                List.of(new Arns(own.region(), ANY).ec2(type, id))));
    }

    /// The additional permissions of `pgwatchdog doctor` on a node with this configuration.
    ///
    /// @param zoneNamed whether `aws_availability_zone` names a zone
    public PolicyStatement ofDoctor(boolean zoneNamed) {
        var actions = new TreeSet<>(List.of("ec2:DescribeNetworkInterfaces"));
        if (vip.routeTable().isPresent() || vip.secondaryAddress()) {
            actions.add("ec2:DescribeSubnets");
        }
        if (vip.route53().isPresent()) {
            actions.add("ec2:DescribeVpcAttribute");
        }
        if (zoneNamed) {
            actions.add("ec2:DescribeAvailabilityZones");
        }
        reads().ifPresent(known -> actions.removeAll(known.actions()));
        actions.add("sts:DecodeAuthorizationMessage"); // Explains a refusal.
        return allow("Doctor", List.copyOf(actions), ANY);
    }

    /// The permissions of the role for the route tables; empty if there is no such role.
    public List<PolicyStatement> ofRole() {
        if (roleArn.isEmpty() || vip.routeTable().isEmpty()) {
            return List.of();
        }
        var theirs = new Arns(own.region(), roleArn.split(":", -1)[ACCOUNT_FIELD]);
        return List.of(
                allow("Read", List.of("ec2:DescribeRouteTables"), ANY),
                routes(vip.routeTable().get(), theirs));
    }

    /// The permissions of the role for the DNS record; empty if there is no such role.
    public List<PolicyStatement> ofRoute53Role() {
        return route53RoleArn.isEmpty() ? List.of() : ofRecord();
    }

    private List<PolicyStatement> ofRecord() {
        return vip.route53().map(this::records).orElse(List.of());
    }

    private Optional<PolicyStatement> reads() {
        var actions = new TreeSet<String>();
        if (vip.routeTable().isPresent()) {
            actions.add("ec2:DescribeNetworkInterfaces");
            actions.add("ec2:DescribeVpcs");
            if (roleArn.isEmpty()) {
                actions.add("ec2:DescribeRouteTables");
            }
        }
        if (vip.elasticIp().isPresent()) {
            actions.add("ec2:DescribeAddresses");
            actions.add("ec2:DescribeNetworkInterfaces"); // Finds the current holder.
        }
        if (vip.secondaryAddress()) {
            actions.add("ec2:DescribeNetworkInterfaces");
        }
        if (zoneCheck) {
            actions.add("ec2:DescribeAvailabilityZones");
        }
        return actions.isEmpty()
                ? Optional.empty()
                : Optional.of(allow("Read", List.copyOf(actions), ANY));
    }

    private static PolicyStatement routes(RouteTableSettings tables, Arns arns) {
        var actions = new ArrayList<String>();
        // Needed without aws_create_missing_route, too: a route that somebody deletes is restored.
        actions.add("ec2:CreateRoute");
        if (tables.deleteOnRelease()) {
            actions.add("ec2:DeleteRoute");
        }
        actions.add("ec2:ReplaceRoute");
        if (!tables.tableIds().isEmpty()) {
            return new PolicyStatement(
                    "Routes",
                    actions,
                    tables.tableIds().stream().map(id -> arns.ec2("route-table", id)).toList(),
                    List.of());
        }
        var condition =
                tables.vpcId().isEmpty() && tables.tag().isPresent()
                        ? new Condition(
                                "StringEquals",
                                "aws:ResourceTag/" + tables.tag().get().key(),
                                List.of(tables.tag().get().value()))
                        : new Condition(
                                "ArnLike", "ec2:Vpc", List.of(arns.ec2("vpc", tables.vpcId())));
        return new PolicyStatement(
                "Routes", actions, List.of(arns.ec2("route-table", ANY)), List.of(condition));
    }

    /// AWS also requires the permission for the interface and for its instance.
    private PolicyStatement elasticIp(ElasticIpSettings eip) {
        return new PolicyStatement(
                "ElasticIp",
                List.of("ec2:AssociateAddress", "ec2:DisassociateAddress"),
                List.of(
                        own.ec2("elastic-ip", eip.allocationId()),
                        own.ec2("network-interface", ANY),
                        own.ec2("instance", ANY)),
                List.of());
    }

    private List<PolicyStatement> records(Route53Settings dns) {
        String zone = own.route53("hostedzone/" + dns.zoneId());
        return List.of(
                allow(
                        "ReadZone",
                        List.of("route53:GetHostedZone", "route53:ListResourceRecordSets"),
                        zone),
                allow("WaitForChange", List.of("route53:GetChange"), own.route53("change/*")),
                new PolicyStatement(
                        "Record",
                        List.of("route53:ChangeResourceRecordSets"),
                        List.of(zone),
                        List.of(
                                every("NormalizedRecordNames", names(dns)),
                                every("RecordTypes", types(dns)),
                                every("Actions", changes(dns)))));
    }

    /// Every value in the batch must be one of these.
    private static Condition every(String what, List<String> values) {
        return new Condition(
                "ForAllValues:StringEquals", "route53:ChangeResourceRecordSets" + what, values);
    }

    private static List<String> names(Route53Settings dns) {
        String name = dns.record().withoutDot();
        return dns.compareAndSwap()
                ? List.of(name, new HostedRecord(dns).ownerName().withoutDot())
                : List.of(name);
    }

    private static List<String> types(Route53Settings dns) {
        String type = dns.type().name();
        return dns.compareAndSwap() ? List.of(type, "TXT") : List.of(type);
    }

    private static List<String> changes(Route53Settings dns) {
        if (dns.compareAndSwap()) {
            return List.of("CREATE", "DELETE");
        }
        return dns.deleteOnRelease() ? List.of("DELETE", "UPSERT") : List.of("UPSERT");
    }

    private static PolicyStatement allow(String sid, List<String> actions, String resource) {
        return new PolicyStatement(sid, actions, List.of(resource), List.of());
    }
}
