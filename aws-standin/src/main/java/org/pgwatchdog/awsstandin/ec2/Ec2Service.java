package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pgwatchdog.awsstandin.api.Call;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Service;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.fault.Denials;
import org.pgwatchdog.awsstandin.fault.Timings;
import org.pgwatchdog.awsstandin.http.ApiAnswer;
import org.pgwatchdog.awsstandin.http.ApiRequest;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.WorldStore;

/// EC2 as far as a virtual IP needs it.
public final class Ec2Service implements Service {
    private static final String VERSION = "2016-11-15";
    private static final String NAMESPACE = "http://ec2.amazonaws.com/doc/2016-11-15/";

    private final WorldStore store;
    private final Denials denials;
    private final Timings timings;
    private final Map<String, Ec2Call.Operation> operations = new TreeMap<>();

    public Ec2Service(WorldStore store, Denials denials, Timings timings) {
        this.store = store;
        this.denials = denials;
        this.timings = timings;
        operations.putAll(RouteTableCalls.ALL);
        operations.putAll(InstanceCalls.ALL);
        operations.putAll(InterfaceCalls.ALL);
        operations.putAll(ElasticIpCalls.ALL);
        operations.putAll(PlaceCalls.ALL);
    }

    @Override
    public String name() {
        return "ec2";
    }

    @Override
    public Asked asked(ApiRequest request) {
        Params params = Params.ofQuery(request);
        String action =
                params.text("Action")
                        .orElseThrow(() ->
                                Refusal.bad(
                                        "MissingAction",
                                        "The request is missing an action or a required"
                                                + " parameter."));
        boolean known =
                operations.containsKey(action)
                        && params.text("Version").filter(VERSION::equals).isPresent();
        if (!known) {
            throw Refusal.bad(
                    "InvalidAction",
                    "The action " + action + " is not valid for this web service.");
        }
        return new Asked(action, params.ofAction());
    }

    @Override
    public ApiAnswer answer(Call call) {
        Ec2Call.Operation operation = operations.get(call.action());
        if (operation == null) {
            throw new IllegalStateException("not asked before: " + call.action());
        }
        Consumer<Xml> content = operation.answer(new Ec2Call(call, store, denials, timings));
        Consumer<Xml> whole = xml -> content.accept(xml.leaf("requestId", call.requestId()));
        return ApiAnswer.xml(200, Xml.document(call.action() + "Response", NAMESPACE, whole));
    }

    @Override
    public ApiAnswer refuse(Refusal refusal, String requestId) {
        Consumer<Xml> content =
                xml ->
                        xml.list("Errors", "Error", List.of(refusal), Xml::refusal)
                                .leaf("RequestID", requestId);
        return ApiAnswer.xml(refusal.status(), Xml.document("Response", "", content));
    }
}
