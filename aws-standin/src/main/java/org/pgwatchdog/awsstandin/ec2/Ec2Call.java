package org.pgwatchdog.awsstandin.ec2;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Call;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.fault.Denials;
import org.pgwatchdog.awsstandin.fault.Timings;
import org.pgwatchdog.awsstandin.world.Refusal;
import org.pgwatchdog.awsstandin.world.World;
import org.pgwatchdog.awsstandin.world.WorldStore;

/// An EC2 call with the data that it acts on. The reasons for a refusal are checked in AWS's order: unknown ids,
/// missing permission, dry run, then the rules of the change itself.
record Ec2Call(Call call, WorldStore store, Denials denials, Timings timings) {
    /// An action, which returns the content of a successful answer.
    interface Operation {
        Consumer<Xml> answer(Ec2Call call);
    }

    /// The answer of actions without a result.
    static final Consumer<Xml> DONE = xml -> xml.leaf("return", true);

    Params params() {
        return call.params();
    }

    String account() {
        return call.caller().account();
    }

    /// The world as reads see it.
    World seen() {
        return store.seenAt(call.now(), timings.readLag());
    }

    <T> T write(Function<World, T> rules) {
        return store.write(call.now(), rules);
    }

    /// Selects the objects that a list parameter names; all if it names none.
    ///
    /// @param lookup refuses a name that no object has
    <T> Predicate<T> named(String parameter, Function<T, String> nameOf, Consumer<String> lookup) {
        List<String> names = params().list(parameter);
        names.forEach(lookup);
        return thing -> names.isEmpty() || names.contains(nameOf.apply(thing));
    }

    /// What a Describe finds among these objects, if its filters are known and it is permitted.
    <T> List<T> find(Stream<T> things, Filters<T> filters) {
        Predicate<T> matches = filters.read(params());
        permit();
        return things.filter(matches).toList();
    }

    /// The one attribute that the Modify…Attribute actions can set here.
    boolean sourceDestCheck() {
        return params().flag("SourceDestCheck.Value")
                .orElseThrow(() ->
                        Refusal.bad("InvalidParameterCombination", "No attributes specified."));
    }

    /// The answer of a Describe…Attribute action.
    ///
    /// @param values all attributes of the object
    Consumer<Xml> attribute(String idName, String id, Map<String, Object> values) {
        String name = params().require("Attribute");
        permit();
        Object value = values.get(name);
        if (value == null) {
            throw Refusal.invalidValue("Value (" + name + ") for parameter attribute is invalid.");
        }
        return xml ->
                xml.leaf(idName, id).element(name, inner -> inner.leaf("value", value.toString()));
    }

    /// Checks the permission for an action whose permissions name no resource.
    void permit() {
        permit("*");
    }

    /// Refuses with UnauthorizedOperation, or, if allowed and a dry run, with DryRunOperation.
    ///
    /// @param resource for example `route-table/rtb-…`, or `*`
    void permit(String resource) {
        String arn =
                resource.equals("*")
                        ? "*"
                        : "arn:aws:ec2:"
                                + store.current().region()
                                + ":"
                                + account()
                                + ":"
                                + resource;
        denials.checkEc2(call.fullAction(), call.caller().arn(), arn);
        if (params().flag("DryRun").orElse(false)) {
            throw new Refusal(
                    412,
                    "DryRunOperation",
                    "Request would have succeeded, but DryRun flag is set.");
        }
    }

    /// As [#permit(String)], for an action that has no dry run.
    void permitWithoutDryRun(String resource) {
        if (params().text("DryRun").isPresent()) {
            throw Refusal.bad("UnknownParameter", "The parameter DryRun is not recognized");
        }
        permit(resource);
    }
}
