package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.daemon.witness.WitnessPolicy;
import org.pgwatchdog.tools.doctor.aws.PolicyJson;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.aws.iam.Arns;
import org.pgwatchdog.vip.aws.iam.InstanceAccount;
import org.pgwatchdog.vip.aws.iam.LeastPolicy;
import org.pgwatchdog.vip.aws.iam.PolicyStatement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog iam-policy`.
@Command(
        name = "iam-policy",
        description = {
            "Prints the least-privilege IAM policy for a configuration, as JSON.",
            "The policy covers the AWS methods in vip_method and the witness_store. Attach it to"
                    + " the IAM role of the instances. A separate statement allows the additional"
                    + " read calls of pgwatchdog doctor. If the account or the region cannot be"
                    + " determined, the policy contains '*' in its place, and a message reports"
                    + " this."
        },
        footer = {
            "  pgwatchdog iam-policy > policy.json",
            "  pgwatchdog iam-policy -f pgpool.conf --region ap-northeast-1 \\",
            "      --account 123456789012",
            "  pgwatchdog iam-policy -f pgpool.conf --without-doctor",
            "  pgwatchdog iam-policy -f pgpool.conf --of-role",
            "",
            "Exit codes: 0 success, 2 invalid usage or configuration, or no AWS method is",
            "configured."
        })
final class IamPolicyCommand extends BaseCommand {
    /// Time limit for the instance metadata, which answer at once or not at all.
    private static final Duration LIMIT = Duration.ofMillis(1500);

    private static final String ANY = "*";

    @Mixin private ConfigFiles config = new ConfigFiles();

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "Region to use in the policy; default: the configured region, or else this"
                            + " instance's region.")
    private @Nullable String region;

    @Option(
            names = "--account",
            paramLabel = "ID",
            description = "Account to use in the policy; default: this instance's account.")
    private @Nullable String account;

    @Option(
            names = "--of-role",
            description =
                    "Print the policy for the role aws_role_arn instead of the policy"
                            + " for the nodes.")
    private boolean ofRole;

    @Option(
            names = "--of-route53-role",
            description =
                    "Print the policy for the role aws_route53_role_arn instead of the policy for"
                            + " the nodes.")
    private boolean ofRoute53Role;

    @Option(
            names = "--without-doctor",
            description =
                    "Include only the permissions that the daemon needs, and omit the statement"
                            + " for pgwatchdog doctor.")
    private boolean withoutDoctor;

    @Option(
            names = "--witness-kms-key",
            paramLabel = "ARN",
            description = "The customer managed KMS key that encrypts the bucket of witness_store.")
    private @Nullable String witnessKey;

    @Override
    public Integer call() throws Exception {
        if (account != null) {
            ArgumentFormats.ACCOUNT.check("--account", account);
        }
        if (region != null) {
            ArgumentFormats.REGION.check("--region", region);
        }
        WatchdogSettings settings = config.settings();
        Optional<PolicyStatement> ofKey = ofWitnessKey(settings);
        AwsSettings aws = settings.aws();
        boolean method = settings.vip().methods().stream().anyMatch(VipMethod::isAws);
        if (!method && !aws.azCheck() && !WitnessPolicy.isNeeded(settings)) {
            throw new BadConfiguration(
                    "pgwatchdog: vip_method has no AWS method, so no permissions are needed");
        }
        var policy =
                new LeastPolicy(
                        AwsWiring.settingsOf(settings.vip(), aws, address(settings)),
                        aws.azCheck(),
                        aws.roleArn(),
                        aws.identity().route53RoleArn(),
                        where(aws),
                        account == null
                                ? InstanceAccount.network(aws.imdsEndpoint(), LIMIT)
                                : InstanceAccount.Network.UNKNOWN);
        List<PolicyStatement> statements = statements(policy);
        Optional<WatchdogSettings> primary = settings.forPrimaryAddress();
        if (primary.isPresent()) {
            statements.addAll(ofPrimaryAddress(primary.get(), policy, statements));
        }
        if (!ofRole && !ofRoute53Role) {
            statements.addAll(WitnessPolicy.of(settings, policy.own().region()));
            ofKey.ifPresent(statements::add);
        }
        if (method && !ofRole && !ofRoute53Role && !withoutDoctor) {
            statements.add(policy.ofDoctor(!aws.availabilityZone().isEmpty()));
            policy.ofDoctorsFix().ifPresent(statements::add);
        }
        return print(PolicyJson.document(statements));
    }

    /// The statements that the primary address needs in addition to those of the virtual IP.
    private List<PolicyStatement> ofPrimaryAddress(
            WatchdogSettings primary, LeastPolicy first, List<PolicyStatement> present)
            throws BadConfiguration {
        var policy =
                new LeastPolicy(
                        AwsWiring.settingsOf(primary.vip(), primary.aws(), address(primary)),
                        first.zoneCheck(),
                        first.roleArn(),
                        first.route53RoleArn(),
                        first.own(),
                        first.network());
        return selected(policy).stream()
                .filter(one -> !present.contains(one))
                .map(one ->
                        new PolicyStatement(
                                one.sid() + "OfPrimaryAddress",
                                one.actions(),
                                one.resources(),
                                one.conditions()))
                .toList();
    }

    /// The statements of the nodes, or of the role that an option names.
    private List<PolicyStatement> selected(LeastPolicy policy) {
        if (ofRole) {
            return policy.ofRole();
        }
        return ofRoute53Role ? policy.ofRoute53Role() : policy.ofNode();
    }

    private Optional<PolicyStatement> ofWitnessKey(WatchdogSettings settings)
            throws BadConfiguration {
        if (witnessKey == null) {
            return Optional.empty();
        }
        if (!WitnessPolicy.isNeeded(settings)) {
            throw new BadConfiguration(
                    "pgwatchdog: --witness-kms-key requires witness_store to be an S3 bucket");
        }
        return WitnessPolicy.ofKey(
                settings, ArgumentFormats.KMS_KEY.check("--witness-kms-key", witnessKey));
    }

    private List<PolicyStatement> statements(LeastPolicy policy) throws BadConfiguration {
        if (ofRole && ofRoute53Role) {
            throw new BadConfiguration(
                    "pgwatchdog: --of-role and --of-route53-role cannot be used together");
        }
        requireRole(ofRole, "--of-role", policy.roleArn(), "aws_role_arn");
        requireRole(
                ofRoute53Role,
                "--of-route53-role",
                policy.route53RoleArn(),
                "aws_route53_role_arn");
        if (ofRole || ofRoute53Role) {
            return new ArrayList<>(selected(policy));
        }
        if (!policy.ofRole().isEmpty()) {
            comment(
                    "the permissions for route tables belong in the policy of "
                            + policy.roleArn()
                            + ": see --of-role");
        }
        if (!policy.ofRoute53Role().isEmpty()) {
            comment(
                    "the permissions for the DNS record belong in the policy of "
                            + policy.route53RoleArn()
                            + ": see --of-route53-role");
        }
        return new ArrayList<>(policy.ofNode());
    }

    private static void requireRole(boolean asked, String option, String arn, String parameter)
            throws BadConfiguration {
        if (asked && arn.isEmpty()) {
            throw new BadConfiguration(
                    "pgwatchdog: " + option + " was specified, but " + parameter + " is not set");
        }
    }

    private static Optional<InetAddress> address(WatchdogSettings settings)
            throws BadConfiguration {
        Optional<String> text = settings.vip().delegateIp();
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(ArgumentFormats.ADDRESS.address("delegate_ip", text.get()));
    }

    private Arns where(AwsSettings aws) {
        String knownRegion =
                region == null
                        ? AwsWiring.access(aws, LIMIT)
                                .search(aws.region())
                                .named()
                                .map(Region::name)
                                .orElse("")
                        : region;
        if (account != null && !knownRegion.isEmpty()) {
            return new Arns(knownRegion, account);
        }
        Optional<Arns> found = InstanceAccount.find(aws.imdsEndpoint(), LIMIT);
        var where =
                new Arns(
                        knownRegion.isEmpty() ? found.map(Arns::region).orElse(ANY) : knownRegion,
                        account == null ? found.map(Arns::account).orElse(ANY) : account);
        if (where.account().equals(ANY) || where.region().equals(ANY)) {
            comment(
                    "the instance metadata is not available: replace '*' with "
                            + (where.region().equals(ANY)
                                    ? "the region and the account"
                                    : "the account")
                            + ", or specify --region and --account");
        }
        return where;
    }

    private void comment(String text) {
        printMessage("pgwatchdog iam-policy: " + text);
    }
}
