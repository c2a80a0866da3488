package org.pgwatchdog.awsstandin;

import com.google.gson.JsonParseException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pgwatchdog.awsstandin.control.Json;
import org.pgwatchdog.awsstandin.fault.Timings;
import org.pgwatchdog.awsstandin.forward.TcpForwarder;
import org.pgwatchdog.awsstandin.sign.AccessKey;
import org.pgwatchdog.awsstandin.world.AvailabilityZone;
import org.pgwatchdog.awsstandin.world.Cidr;
import org.pgwatchdog.awsstandin.world.Instance;
import org.pgwatchdog.awsstandin.world.InstanceState;
import org.pgwatchdog.awsstandin.world.RecordSet;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.Route;
import org.pgwatchdog.awsstandin.world.Vpc;
import org.pgwatchdog.awsstandin.world.World;
import org.pgwatchdog.awsstandin.world.WorldBuilder;

/// A world described in JSON, with the listeners around it; README.md of this module shows one.
///
/// @param keys permanent keys besides the tester's
/// @param hosts real listeners behind interfaces
/// @param gates local ports for addresses of the world
public record WorldFile(
        StandInSettings settings,
        World world,
        List<AccessKey> keys,
        List<Host> hosts,
        List<Opening> gates) {

    /// A real listener behind an interface.
    public record Host(String interfaceId, int port, InetSocketAddress real) {}

    /// A gate and where it listens.
    public record Opening(TcpForwarder.Gate gate, InetSocketAddress listen) {}

    /// Reads a file.
    ///
    /// @throws IllegalArgumentException naming the file and what is wrong with it
    public static WorldFile read(Path file) {
        try {
            if (Files.size(file) > StandInLimits.WORLD_FILE_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "larger than " + StandInLimits.WORLD_FILE_BYTES_MAX + " bytes");
            }
            return of(Files.readString(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
        } catch (JsonParseException
                | IllegalArgumentException
                | IllegalStateException
                | Refusal
                | UnsupportedOperationException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    /// Reads a text.
    public static WorldFile of(String json) {
        Json root = Json.parse(json);
        String account = root.text("account");
        WorldBuilder builder = new WorldBuilder(root.text("region"), account);
        for (Json one : root.objects("vpcs")) {
            builder.vpc(
                    new Vpc(
                            one.text("id"),
                            one.texts("cidrs").stream().map(Cidr::of).toList(),
                            one.flag("dnsSupport", true),
                            one.flag("dnsHostnames", true),
                            tags(one)));
        }
        for (Json one : root.objects("zones")) {
            builder.zone(
                    new AvailabilityZone(
                            one.text("name"),
                            one.text("id"),
                            one.text("state", "available"),
                            one.texts("messages")));
        }
        for (Json one : root.objects("subnets")) {
            builder.subnet(one.text("id"), one.text("vpc"), one.text("cidr"), one.text("zone"));
        }
        root.objects("instances").forEach(one -> instance(builder, one));
        root.objects("routeTables").forEach(one -> routeTable(builder, one));
        for (Json one : root.objects("addresses")) {
            builder.elasticIp(one.text("allocation"), one.text("publicIp"));
        }
        root.objects("hostedZones").forEach(one -> hostedZone(builder, one));
        return new WorldFile(
                settings(root), builder.build(), keys(root, account), hosts(root), gates(root));
    }

    /// Starts a stand-in with all of it.
    ///
    /// @return the stand-in, its gates open
    public AwsStandIn start() {
        AwsStandIn standIn = AwsStandIn.start(settings, world, new Timings());
        keys.forEach(standIn.keys()::add);
        hosts.forEach(
                host -> standIn.forwarder().host(host.interfaceId(), host.port(), host.real()));
        gates.forEach(opening -> standIn.open(opening.gate(), opening.listen()));
        return standIn;
    }

    private static void instance(WorldBuilder builder, Json one) {
        String id = one.text("id");
        builder.instance(
                new Instance(
                        id,
                        InstanceState.RUNNING,
                        one.text("type", "t3.small"),
                        one.text("role", "pgwatchdog"),
                        new Instance.Metadata(
                                true, one.flag("tokensRequired", true), one.number("hopLimit", 1)),
                        tags(one)));
        for (Json eni : one.objects("interfaces")) {
            builder.networkInterface(
                    eni.text("id"),
                    id,
                    eni.text("subnet"),
                    eni.texts("addresses"),
                    eni.flag("sourceDestCheck", true));
        }
    }

    private static void routeTable(WorldBuilder builder, Json one) {
        String id = one.text("id");
        if (one.flag("main", false)) {
            builder.mainRouteTable(id, one.text("vpc"));
        } else {
            builder.routeTable(id, one.text("vpc"), one.texts("subnets").toArray(String[]::new));
        }
        for (Json route : one.objects("routes")) {
            Route.Target target =
                    route.has("interface")
                            ? new Route.ToInterface(route.text("interface"))
                            : new Route.ToGateway("gatewayId", route.text("gateway"));
            builder.route(id, route.text("destination"), target);
        }
        tags(one).forEach((key, value) -> builder.tag(id, key, value));
        if (one.has("owner")) {
            builder.owner(id, one.text("owner"));
        }
    }

    private static void hostedZone(WorldBuilder builder, Json one) {
        String id = one.text("id");
        builder.hostedZone(id, one.text("name"), one.texts("vpcs").toArray(String[]::new));
        for (Json record : one.objects("records")) {
            builder.record(
                    id,
                    RecordSet.of(
                            record.text("name"),
                            record.text("type"),
                            record.number("ttl", 60),
                            record.texts("values").toArray(String[]::new)));
        }
    }

    private static StandInSettings settings(Json root) {
        Json listen = root.object("listen");
        TreeMap<String, Integer> ports = new TreeMap<>();
        for (String name : listen.names()) {
            if (!List.of("host", "imds").contains(name)) {
                ports.put(name, listen.number(name, 0));
            }
        }
        return new StandInSettings(
                listen.text("host", "127.0.0.1"), ports, listen.number("imds", 0));
    }

    private static List<AccessKey> keys(Json root, String account) {
        return root.objects("keys").stream()
                .map(one ->
                        AccessKey.ofUser(
                                one.text("id"),
                                one.text("secret"),
                                one.text("user"),
                                one.text("account", account)))
                .toList();
    }

    private static List<Host> hosts(Json root) {
        return root.objects("hosts").stream()
                .map(one ->
                        new Host(
                                one.text("interface"),
                                one.number("port", 0),
                                endpoint(one.text("real"))))
                .toList();
    }

    private static List<Opening> gates(Json root) {
        return root.objects("gates").stream()
                .map(one ->
                        new Opening(
                                new TcpForwarder.Gate(
                                        one.text("subnet"),
                                        one.text("address"),
                                        one.number("port", 0)),
                                endpoint(one.text("listen"))))
                .toList();
    }

    private static InetSocketAddress endpoint(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || !text.substring(colon + 1).matches("\\d{1,5}")) {
            throw new IllegalArgumentException("not host:port: " + text);
        }
        return new InetSocketAddress(
                text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    private static Map<String, String> tags(Json parent) {
        Json tags = parent.object("tags");
        return tags.names().stream().collect(Collectors.toMap(key -> key, tags::text));
    }
}
