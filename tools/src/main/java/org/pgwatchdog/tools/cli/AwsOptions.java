package org.pgwatchdog.tools.cli;

import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.AwsSettings;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.vip.aws.AwsAccess;
import org.pgwatchdog.vip.aws.AwsSteps;
import org.pgwatchdog.vip.aws.Pace;
import org.pgwatchdog.vip.aws.StepSettings;
import org.pgwatchdog.vip.aws.sdk.ClientSettings;
import org.pgwatchdog.vip.aws.sdk.HostRegion;
import org.pgwatchdog.vip.aws.sdk.Identity;
import org.pgwatchdog.vip.aws.sdk.SdkClients;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The options for the access to AWS, shared by all its commands. Missing options are taken from the configuration if
/// one is named; otherwise they are determined as the SDK does.
@Command(
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, or the check found no problem",
            "2:invalid usage or configuration",
            "5:an AWS API call failed",
            "6:the timeout expired",
            "7-11:a problem was found; see the help of pgwatchdog route, eip and dns",
            "99:internal error in pgwatchdog",
            "105-111:the same as 5 to 11, but reported as a warning"
        })
final class AwsOptions {
    private static final BigDecimal TIMEOUT_MAX = BigDecimal.valueOf(600);

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = {
                "Configuration file that supplies the values not given as options. May be"
                        + " repeated; later files override earlier ones.",
                "By default no file is read, except that a read-only command reads this host's"
                        + " configuration files if a required option is missing."
            })
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--node-id",
            paramLabel = "NODE",
            description =
                    "This node's host or ID; default: read from the file pgpool_node_id in the directory"
                            + " of the first FILE.")
    private @Nullable String nodeId;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "AWS region; default: the configured region, then AWS_REGION, then the"
                            + " profile's region, then this instance's region.")
    private @Nullable String region;

    @Option(
            names = "--endpoint-url-ec2",
            paramLabel = "URL",
            description = "Override the endpoint of the EC2 API.")
    private @Nullable URI ec2;

    @Option(
            names = "--endpoint-url-route53",
            paramLabel = "URL",
            description = "Override the endpoint of the Route 53 API.")
    private @Nullable URI route53;

    @Option(
            names = "--endpoint-url-imds",
            paramLabel = "URL",
            description = "Override the endpoint of the instance metadata service.")
    private @Nullable URI imds;

    @Option(
            names = "--endpoint-url-sts",
            paramLabel = "URL",
            description = "Override the endpoint of the Security Token Service (STS).")
    private @Nullable URI sts;

    @Option(
            names = "--role-arn",
            paramLabel = "ARN",
            description = "IAM role to assume for route tables in another account.")
    private @Nullable String roleArn;

    @Option(
            names = "--role-external-id",
            paramLabel = "ID",
            description = "External ID that is required to assume the role.")
    private @Nullable String roleExternalId;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Use only the credentials of this profile in ~/.aws.")
    private @Nullable String profile;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Timeout for the command; default: ${DEFAULT-VALUE}.")
    private BigDecimal timeout = BigDecimal.TEN;

    @Option(names = "--json", description = "Print one line of JSON.")
    private boolean json;

    private @Nullable WatchdogSettings settings;

    boolean json() {
        return json;
    }

    Duration timeout() throws BadConfiguration {
        if (timeout.signum() <= 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw ArgumentFormats.bad(
                    "--timeout", timeout.toPlainString(), "0.001 to " + TIMEOUT_MAX + " s");
        }
        return Duration.ofMillis(Math.max(1, timeout.movePointRight(3).longValue()));
    }

    /// The named configuration; empty if none is named.
    Optional<WatchdogSettings> settings() throws BadConfiguration {
        if (settings == null && !files.isEmpty()) {
            settings = new ConfigFiles(files, nodeId).settings();
        }
        return Optional.ofNullable(settings);
    }

    /// Takes what no option gives from the files that the service of this host uses.
    ///
    /// @return false if files are named, or this host has none
    boolean readFilesOfThisHost() {
        if (!files.isEmpty()) {
            return false;
        }
        files = StandardFiles.find();
        return !files.isEmpty();
    }

    Optional<AwsSettings> configured() throws BadConfiguration {
        return settings().map(WatchdogSettings::aws);
    }

    /// Creates the object for the single steps, which does not connect yet.
    ///
    /// @param interfaceId the network interface for which the steps are made; if empty, the configured one or that of
    /// this instance
    AwsSteps steps(String interfaceId) throws BadConfiguration {
        Optional<AwsSettings> conf = configured();
        Duration limit = timeout();
        String where =
                region == null
                        ? conf.map(AwsSettings::region).orElse("")
                        : ArgumentFormats.REGION.check("--region", region);
        String role =
                roleArn == null
                        ? conf.map(AwsSettings::roleArn).orElse("")
                        : ArgumentFormats.ROLE.check("--role-arn", roleArn);
        AwsSettings.Identity own = conf.map(AwsSettings::identity).orElse(AwsSettings.Identity.OWN);
        var identity =
                new Identity(
                        profile == null ? own.profile() : profile,
                        externalId(own),
                        own.route53RoleArn(),
                        own.route53RoleExternalId());
        Optional<URI> metadata = or(imds, conf.flatMap(AwsSettings::imdsEndpoint));
        Optional<URI> ec2At = or(ec2, conf.flatMap(AwsSettings::ec2Endpoint));
        Optional<URI> route53At = or(route53, conf.flatMap(AwsSettings::route53Endpoint));
        Optional<URI> stsAt = or(sts, conf.flatMap(AwsSettings::stsEndpoint));
        return new AwsSteps(
                new StepSettings(
                        where,
                        interfaceId.isEmpty()
                                ? conf.map(of -> of.routeTable().networkInterfaceId()).orElse("")
                                : interfaceId,
                        settings().map(of -> of.vip().interfaceName()).orElse(""),
                        metadata,
                        limit),
                new AwsAccess(
                        () -> HostRegion.find(identity.profile()),
                        known ->
                                new SdkClients(
                                        new ClientSettings(
                                                known, ec2At, route53At, stsAt, metadata, role,
                                                limit, identity))),
                Pace.SYSTEM);
    }

    /// The external id. The configured one is only used for the configured role.
    private String externalId(AwsSettings.Identity own) {
        if (roleExternalId != null) {
            return roleExternalId;
        }
        return roleArn == null ? own.roleExternalId() : "";
    }

    private static Optional<URI> or(@Nullable URI given, Optional<URI> configured) {
        return given == null ? configured : Optional.of(given);
    }
}
