package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.tools.doctor.aws.AwsPreparation;

/// Decides when `setup` calls AWS, which problems stop it, and which changes `--edit-aws` makes.
///
/// A failed call stops `setup` only if it needs the answer, so that a host can be configured before it has a role, and can join
/// while the API is unavailable.
final class AwsChanges {
    private static final String TABLES = MethodOption.ROUTE_TABLES.parameter();
    private static final String NO_INSTANCE = "setup is not configuring a running EC2 instance";

    private final Configuration conf;
    private final SetupRequest request;
    private final Host host;
    private final SetupReport report = new SetupReport();
    private final List<SetupPlan.Action> actions = new ArrayList<>();
    private Optional<String> lastWarning = Optional.empty();

    /// Loads the planned configuration with this version of pgwatchdog's own file.
    interface Loader {
        WatchdogSettings load(FileChange ownFile) throws SetupRefusal, IOException;
    }

    AwsChanges(Configuration conf, SetupRequest request, Host host) {
        this.conf = conf;
        this.request = request;
        this.host = host;
    }

    /// Adds the route tables of this instance's VPC, unless tables have been selected.
    void addRouteTables(OwnFile own, Loader loader) throws SetupRefusal, IOException {
        if (!request.method().methods(conf).contains("aws_route_table")
                || request.method().get(MethodOption.ROUTE_TABLES).isPresent()
                || Stream.of(TABLES, "aws_vpc_id", "aws_route_table_tag")
                        .anyMatch(key -> conf.text(key).isPresent())) {
            return;
        }
        // The settings say how to reach AWS, but they are valid only with a table.
        ConfEdit draft = new ConfEdit(conf.ownFile(), own.content());
        draft.set(TABLES, "rtb-00000000");
        WatchdogSettings settings =
                loader.load(
                        new FileChange(
                                conf.ownFile(),
                                draft.content(),
                                new FileChange.Access.Private(),
                                false));
        if (!canCall(settings)) {
            throw new SetupRefusal(
                    NO_INSTANCE + ", so it cannot find the route tables. Specify --route-tables");
        }
        try {
            AwsPreparation.Vpc vpc = new AwsPreparation(settings).findVpc();
            own.require(
                    TABLES,
                    String.join(",", vpc.routeTables()),
                    "the route tables in use in " + vpc.id() + "; --route-tables selects others");
        } catch (IOException failed) {
            throw new SetupRefusal(
                    List.of("could not find the route tables: " + failed.getMessage()),
                    "nothing was changed");
        }
    }

    /// Checks the planned settings against AWS, if this run concerns the addresses.
    void plan(WatchdogSettings settings) throws SetupRefusal {
        if (!request.method().usesAws(conf)) {
            if (host.isOnEc2() && settings.vip().methods().contains(VipMethod.ADDRESS)) {
                lastWarning =
                        Optional.of(
                                "this host is on Amazon EC2, where clients CANNOT reach an address that is assigned with vip_method = 'address'."
                                        + " On every host, run setup again with an AWS method, such as --vip-method aws_route_table --edit-aws; see docs/aws/aws.md");
            }
            return;
        }
        boolean joins = !conf.inherited().values().isEmpty();
        boolean isAsked =
                !request.method().equals(MethodRequest.NONE) || (!joins && changesAddress());
        if (!isAsked && !joins) {
            return;
        }
        if (canCall(settings)) {
            examine(new AwsPreparation(settings), isAsked);
        } else if (request.method().editsAws()) {
            throw new SetupRefusal(NO_INSTANCE + ", so it cannot use --edit-aws");
        } else {
            report.note(NO_INSTANCE + ", so it has not checked the AWS resources");
        }
    }

    private void examine(AwsPreparation aws, boolean mayRefuse) throws SetupRefusal {
        AwsPreparation.Outcome found = aws.examine();
        boolean edits = request.method().editsAws();
        if (!found.errors().isEmpty() && (edits || (mayRefuse && found.isMisconfigured()))) {
            throw new SetupRefusal(found.errors(), "nothing was changed");
        }
        if (!found.calls().isEmpty()) {
            report.add("for AWS:");
            found.calls().forEach(call -> report.add("  " + call.command()));
            if (edits) {
                actions.add(() -> {
                    aws.execute(found.calls());
                    return "done: the AWS calls above were made";
                });
            } else {
                lastWarning =
                        Optional.of(
                                "the AWS calls above are still needed. Add --edit-aws, or make them yourself");
            }
        } else if (found.errors().isEmpty()) {
            report.add("AWS: no change is needed");
        }
        Stream.concat(found.warnings().stream(), found.errors().stream()).forEach(report::warn);
        if (!found.errors().isEmpty()) {
            lastWarning =
                    Optional.of(
                            "the check of the AWS resources has failed; see above. Correct the problem, and run pgwatchdog doctor");
        }
    }

    private boolean changesAddress() {
        return (request.vip().isPresent() && !request.vip().equals(conf.text("delegate_ip")))
                || (request.primaryIp().isPresent()
                        && !request.primaryIp().equals(conf.text("primary_ip")));
    }

    /// Outside EC2, the default address of the metadata service can belong to anything, so it is never contacted.
    private boolean canCall(WatchdogSettings settings) {
        return (host.isOnEc2() && request.isForThisHost())
                || settings.aws().imdsEndpoint().isPresent();
    }

    SetupReport report() {
        return report;
    }

    List<SetupPlan.Action> actions() {
        return actions;
    }

    /// Why clients may not reach the addresses after this run.
    Optional<String> lastWarning() {
        return lastWarning;
    }
}
