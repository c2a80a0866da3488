package org.pgwatchdog.daemon.cli;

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
            "0:done, or all is well",
            "2:bad usage or configuration",
            "5:a call to AWS failed",
            "6:the time limit was reached",
            "7-11:not as it should be; the help of pgwatchdog route, eip and dns lists the codes",
            "99:an error of pgwatchdog itself",
            "105-111:the same as 5 to 11, but only a warning"
        })
final class AwsOptions {
    private static final BigDecimal TIMEOUT_MAX = BigDecimal.valueOf(600);

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = {
                "Configuration file for what no option gives; may be repeated, later files override"
                        + " earlier ones.",
                "Default: none; a command that only looks reads those of this host if an option that it"
                        + " needs is missing."
            })
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--node-id",
            paramLabel = "N",
            description = "This node's id; default: the file pgpool_node_id beside the first FILE.")
    private @Nullable Integer nodeId;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "Default: the configured one, else AWS_REGION, the profile's, that of this instance.")
    private @Nullable String region;

    @Option(
            names = "--endpoint-url-ec2",
            paramLabel = "URL",
            description = "EC2 API to use, instead of AWS's own.")
    private @Nullable URI ec2;

    @Option(
            names = "--endpoint-url-route53",
            paramLabel = "URL",
            description = "Route 53 API to use, instead of AWS's own.")
    private @Nullable URI route53;

    @Option(
            names = "--endpoint-url-imds",
            paramLabel = "URL",
            description = "Instance metadata service to use, instead of AWS's own.")
    private @Nullable URI imds;

    @Option(
            names = "--endpoint-url-sts",
            paramLabel = "URL",
            description = "Security token service (STS) to use, instead of AWS's own.")
    private @Nullable URI sts;

    @Option(
            names = "--role-arn",
            paramLabel = "ARN",
            description = "Role to assume for route tables of another account.")
    private @Nullable String roleArn;

    @Option(
            names = "--role-external-id",
            paramLabel = "ID",
            description = "External id that the role's owner asks for.")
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
            description = "Time limit of the command; default: ${DEFAULT-VALUE}.")
    private BigDecimal timeout = BigDecimal.TEN;

    @Option(names = "--json", description = "Print one line of JSON.")
    private boolean json;

    private @Nullable WatchdogSettings settings;

    boolean json() {
        return json;
    }

    Duration timeout() throws BadConfiguration {
        if (timeout.signum() <= 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw Shape.bad("--timeout", timeout.toPlainString(), "0.001 to " + TIMEOUT_MAX + " s");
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
                        : Shape.REGION.check("--region", region);
        String role =
                roleArn == null
                        ? conf.map(AwsSettings::roleArn).orElse("")
                        : Shape.ROLE.check("--role-arn", roleArn);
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
