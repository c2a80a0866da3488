package org.pgwatchdog.wire.payload;

import java.util.List;
import java.util.Locale;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.json.JsonException;
import org.pgwatchdog.wire.json.JsonObject;
import org.pgwatchdog.wire.json.JsonWriter;

/// The JSON of a command for all nodes (protocol v4, 13.2; native `get_wd_exec_cluster_command_json`,
/// `parse_wd_exec_cluster_command_json`). Unknown command names are accepted: the core answers them. A missing count
/// means no arguments, as in native nodes.
public final class ClusterCommandPayload {
    private static final String COMMAND = "Command";
    private static final String COUNT = "nArgs";
    private static final String ARGUMENTS = "argument_list";
    private static final String NAME = "arg_name";
    private static final String VALUE = "arg_value";

    private ClusterCommandPayload() {}

    public static void write(JsonWriter out, ClusterCommand command) {
        out.field(COMMAND, command.name())
                .field(COUNT, command.arguments().size())
                .objects(ARGUMENTS, command.arguments(), ClusterCommandPayload::write);
    }

    private static void write(JsonWriter out, ClusterCommand.Argument argument) {
        out.field(NAME, argument.name()).field(VALUE, argument.value());
    }

    public static ClusterCommand read(JsonObject root) {
        String name = limited(root, COMMAND).toUpperCase(Locale.ROOT);
        int count = root.optionalInteger(COUNT).orElse(0);
        if (count <= 0) {
            return new ClusterCommand(name, List.of());
        }
        int length = root.array(ARGUMENTS, ClusterCommand.ARGUMENTS_MAX).size();
        if (length != count) {
            throw new JsonException(
                    COUNT + " is " + count + " but " + ARGUMENTS + " has " + length);
        }
        return new ClusterCommand(
                name, root.objects(ARGUMENTS, count, ClusterCommandPayload::argument));
    }

    private static ClusterCommand.Argument argument(JsonObject object) {
        return new ClusterCommand.Argument(limited(object, NAME), limited(object, VALUE));
    }

    private static String limited(JsonObject object, String key) {
        String text = object.text(key);
        if (text.length() > ProtocolLimits.COMMAND_ARGUMENT_LENGTH_MAX) {
            throw new JsonException(
                    key
                            + " has "
                            + text.length()
                            + " characters, at most "
                            + ProtocolLimits.COMMAND_ARGUMENT_LENGTH_MAX);
        }
        return text;
    }
}
