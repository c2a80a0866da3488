package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsVipSettings.ElasticIpSettings;
import org.pgwatchdog.vip.aws.StepReport.Entry;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;
import org.pgwatchdog.vip.dns.DirectLookup;
import org.pgwatchdog.vip.dns.HostLookup;
import org.pgwatchdog.vip.dns.NameLookup;
import org.pgwatchdog.vip.drift.MonitorKind;

/// Single steps around a virtual IP on AWS, for scripts and operators. Each changes or checks one thing, with the same
/// code that the daemon uses for its virtual IP.
///
/// Every step ends within the timeout of the settings, plus a wait that is asked for and the first loading of the SDK.
/// Failures outside this process are in its report, never thrown. Region and interface are read from the instance
/// metadata only if they are needed and not given. One step at a time.
public final class AwsSteps implements AutoCloseable {
    private final StepSettings settings;
    private final AwsAccess access;
    private final Pace pace;
    private final InstanceMetadata metadata;
    private @Nullable AwsClients clients;

    /// What a step needs to know about this node.
    enum Needs {
        /// Only the region.
        ANY,
        /// The network interface.
        INTERFACE,
        /// The instance, with everything that the metadata tell.
        INSTANCE
    }

    /// What a step works with.
    record Scene(Place here, Caller caller, Deadline deadline, WritePermit permit) {
        AwsCalls aws() {
            return caller.until(deadline);
        }
    }

    /// @param connect creates the clients for a region; called at most once
    public AwsSteps(StepSettings settings, Function<String, AwsClients> connect, Pace pace) {
        this(settings, new AwsAccess(connect), pace);
    }

    /// @param access used once, at the first step
    public AwsSteps(StepSettings settings, AwsAccess access, Pace pace) {
        this.settings = settings;
        this.access = access;
        this.pace = pace;
        this.metadata = InstanceMetadata.at(settings.imds());
    }

    /// Points the route to the address at the interface, in each of the tables.
    public StepReport replaceRoutes(RouteTableSettings tables, InetAddress vip) {
        return run(Needs.INTERFACE, scene -> new RouteSteps(tables, vip, scene).replace());
    }

    /// Shows where each of the tables leads packets to the address.
    public StepReport showRoutes(RouteTableSettings tables, InetAddress vip) {
        return run(Needs.ANY, scene -> new RouteSteps(tables, vip, scene).show());
    }

    /// Checks whether all of the tables lead to the interface, and whether it accepts the packets.
    public StepReport checkRoutes(RouteTableSettings tables, InetAddress vip) {
        return run(Needs.INTERFACE, scene -> new RouteSteps(tables, vip, scene).check());
    }

    /// Deletes the route from those tables in which it leads to the interface.
    public StepReport deleteRoutes(RouteTableSettings tables, InetAddress vip) {
        return run(Needs.INTERFACE, scene -> new RouteSteps(tables, vip, scene).delete());
    }

    /// Associates the Elastic IP with the interface, even if another interface has it.
    public StepReport associate(ElasticIpSettings eip) {
        return run(Needs.INTERFACE, scene -> new ElasticIpSteps(eip, scene).associate());
    }

    /// Ends the Elastic IP's association if it is associated with the interface.
    public StepReport disassociate(ElasticIpSettings eip) {
        return run(Needs.INTERFACE, scene -> new ElasticIpSteps(eip, scene).disassociate());
    }

    /// Checks whether the Elastic IP is associated with the interface.
    public StepReport checkElasticIp(ElasticIpSettings eip) {
        return run(Needs.INTERFACE, scene -> new ElasticIpSteps(eip, scene).check());
    }

    /// Sets the DNS record to the address.
    ///
    /// @param wait how long to wait until all name servers have it; zero: not at all
    public StepReport upsertRecord(Route53Settings dns, Duration wait) {
        return run(needs(dns), scene -> new RecordSteps(dns.asStep(), scene).upsert(wait));
    }

    /// Deletes the DNS record if it has the address.
    public StepReport deleteRecord(Route53Settings dns) {
        return run(needs(dns), scene -> new RecordSteps(dns.asStep(), scene).delete());
    }

    /// Checks whether the DNS record exists, has the address, and resolves to it: at the settings' name server if they
    /// name one, otherwise as programs on this host resolve names.
    public StepReport checkRecord(Route53Settings dns) {
        NameLookup lookup =
                dns.resolver().<NameLookup>map(DirectLookup::new).orElseGet(HostLookup::new);
        return run(needs(dns), scene -> new RecordSteps(dns.asStep(), scene).check(lookup));
    }

    /// Shows the state of an availability zone.
    ///
    /// @param zone name or id; empty for the one this node is in
    public StepReport checkZone(String zone) {
        return run(
                zone.isEmpty() ? Needs.INSTANCE : Needs.ANY,
                scene -> zone(zone.isEmpty() ? scene.here().zone() : zone, scene));
    }

    /// Shows the state of everything that leads a virtual IP, one entry for each item. Only what could not be read is a
    /// problem, because it is normal that nothing leads to a node that is not the leader.
    public StepReport status(AwsVipSettings vip) {
        return run(Needs.INSTANCE, scene -> status(vip, scene));
    }

    private static StepReport status(AwsVipSettings vip, Scene scene) {
        List<Supplier<StepReport>> looks = new ArrayList<>();
        vip.routeTable()
                .ifPresent(of ->
                        looks.add(new RouteSteps(of, vip.address().orElseThrow(), scene)::show));
        if (vip.secondaryAddress()) {
            looks.add(() -> secondary(vip, scene));
        }
        vip.elasticIp().ifPresent(of -> looks.add(new ElasticIpSteps(of, scene)::show));
        vip.route53().ifPresent(of -> looks.add(new RecordSteps(of, scene)::show));
        return StepReport.each(looks, Supplier::get);
    }

    @Override
    public void close() {
        AwsClients made = clients;
        clients = null;
        if (made != null) {
            made.close();
        }
    }

    private static Needs needs(Route53Settings dns) {
        return dns.address().isEmpty() ? Needs.INSTANCE : Needs.ANY;
    }

    private StepReport run(Needs needs, Function<Scene, StepReport> step) {
        // Before the time limit starts, because this loads the SDK.
        Optional<Region> named = access.search(settings.region()).named();
        var deadline = new Deadline(pace, settings.timeout());
        return StepReport.after(
                place(needs, new RegionSearch("", () -> named), deadline),
                here -> step.apply(scene(here, deadline)));
    }

    private Scene scene(Place here, Deadline deadline) {
        AwsClients made = clients;
        if (made == null) {
            made = access.connect().apply(here.region());
            clients = made;
        }
        var caller = new Caller(made, new CallTries(pace, settings.timeout()));
        return new Scene(here, caller, deadline, WritePermit.of(VipLease.UNLIMITED, pace));
    }

    private ApiResult<Place> place(Needs needs, RegionSearch region, Deadline deadline) {
        String eni = settings.interfaceId();
        boolean interfaceKnown = needs == Needs.ANY || (needs == Needs.INTERFACE && !eni.isEmpty());
        return interfaceKnown
                ? region.find(metadata, deadline)
                        .map(known ->
                                new Place(known.name(), "", "", "", eni, "", List.of(), "", ""))
                : new Discovery(metadata, region, eni, settings.device()).find(deadline);
    }

    private static StepReport zone(String zone, Scene scene) {
        if (zone.isEmpty()) {
            return StepReport.failed(
                    new AwsProblem(
                            Code.CALL_FAILED,
                            "the availability zone of this node is not known",
                            "specify a zone"));
        }
        AwsCalls aws = scene.aws();
        return StepReport.after(
                aws.ask(terms -> aws.clients().ec2().availabilityZone(zone, terms)),
                found -> ZoneState.of(found).report(found));
    }

    private static StepReport secondary(AwsVipSettings vip, Scene scene) {
        String address = vip.address().orElseThrow().getHostAddress();
        String eni = scene.here().interfaceId();
        return StepReport.after(
                new Eni(eni).look(scene.aws()),
                found -> {
                    boolean here = found.privateIps().contains(address);
                    String text = address + (here ? " is" : " is not") + " assigned to " + eni;
                    return StepReport.done(
                            Entry.of(text)
                                    .with("method", MonitorKind.SECONDARY_ADDRESS.method())
                                    .with("address", address)
                                    .with("interface", eni)
                                    .with("here", here));
                });
    }
}
