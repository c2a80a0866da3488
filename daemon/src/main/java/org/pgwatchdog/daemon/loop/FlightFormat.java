package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.json.JsonOut;

/// Converts the core's values (events, effects and everything in them) to JSON and back.
///
/// - A record is an object with its components by name. Where the declared type is a sealed interface, the first member
///   `is` holds the record's simple name, which is unique within that interface.
/// - An enum is its name, a character a string, a duration its nanoseconds, an absent optional `null`.
/// - Numbers, strings, booleans and lists are written as they are.
///
/// Reading creates only records that a declared type permits, never a class that the file names. Reflection walks the
/// record components, so the core needs no code for the format and no new component can be forgotten. Only dumps and
/// replays use it, so speed does not matter.
public final class FlightFormat {
    private static final String VARIANT = "is";

    private FlightFormat() {}

    /// Writes `value`, declared as `type`.
    public static JsonElement write(Object value, Type type) {
        return switch (value) {
            case Optional<?> optional ->
                    optional.isEmpty()
                            ? JsonNull.INSTANCE
                            : write(optional.get(), argumentOf(type));
            case List<?> list -> writeList(list, argumentOf(type));
            case Record variant -> writeRecord(variant, rawClassOf(type).isInterface());
            case Enum<?> constant -> new JsonPrimitive(constant.name());
            case Duration duration -> new JsonPrimitive(duration.toNanos());
            case Character character -> new JsonPrimitive(character);
            case OptionalInt _, Boolean _, Number _, String _ -> JsonOut.element(value);
            default -> throw unsupported(value.getClass());
        };
    }

    /// Reads a value declared as `type`.
    ///
    /// @throws IllegalArgumentException if the JSON does not fit the type
    public static Object read(JsonElement json, Type type) {
        return read(json, type, new TreeSet<>());
    }

    /// @param lacking gets the names of components that were added after the JSON was written
    static Object read(JsonElement json, Type type, Set<String> lacking) {
        Class<?> raw = rawClassOf(type);
        try {
            if (raw == Optional.class) {
                return json.isJsonNull()
                        ? Optional.empty()
                        : Optional.of(read(json, argumentOf(type), lacking));
            }
            if (raw == OptionalInt.class) {
                return json.isJsonNull() ? OptionalInt.empty() : OptionalInt.of(json.getAsInt());
            }
            if (raw == List.class) {
                return readList(json.getAsJsonArray(), argumentOf(type), lacking);
            }
            if (raw.isRecord()) {
                return readRecord(json.getAsJsonObject(), raw, lacking);
            }
            if (raw.isSealed()) {
                JsonObject object = json.getAsJsonObject();
                if (!object.has(VARIANT)) {
                    throw new IllegalArgumentException(json + " does not specify its type");
                }
                return readRecord(
                        object, variantOf(raw, object.get(VARIANT).getAsString()), lacking);
            }
            return readScalar(json, raw);
        } catch (IllegalStateException
                | NumberFormatException
                | UnsupportedOperationException bad) {
            throw new IllegalArgumentException(json + " is not a valid " + type.getTypeName(), bad);
        }
    }

    /// Writes a list whose elements are declared as `element`.
    static JsonArray writeList(List<?> list, Type element) {
        JsonArray json = new JsonArray();
        list.forEach(one -> json.add(write(one, element)));
        return json;
    }

    private static JsonObject writeRecord(Record value, boolean named) {
        JsonObject json = new JsonObject();
        if (named) {
            json.addProperty(VARIANT, value.getClass().getSimpleName());
        }
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            json.add(
                    component.getName(),
                    write(componentOf(value, component), component.getGenericType()));
        }
        return json;
    }

    static Object componentOf(Record value, RecordComponent component) {
        try {
            component.getAccessor().setAccessible(true);
            return component.getAccessor().invoke(value);
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(component + " cannot be read", impossible);
        }
    }

    private static List<Object> readList(JsonArray array, Type element, Set<String> lacking) {
        List<Object> values = new ArrayList<>();
        array.forEach(json -> values.add(read(json, element, lacking)));
        return values;
    }

    private static Object readRecord(JsonObject json, Class<?> type, Set<String> lacking) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int index = 0; index < components.length; index++) {
            JsonElement member = json.get(components[index].getName());
            if (member == null) {
                lacking.add(Replay.nameOf(components[index]));
            }
            if (member == null && components[index].getType() == boolean.class) {
                // The component was added after this dump was written.
                member = new JsonPrimitive(false);
            } else if (member == null && components[index].getType() == Optional.class) {
                member = JsonNull.INSTANCE;
            }
            if (member == null) {
                throw new IllegalArgumentException(
                        type.getSimpleName() + " lacks " + components[index].getName());
            }
            types[index] = components[index].getType();
            values[index] = read(member, components[index].getGenericType(), lacking);
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException bad) {
            throw new IllegalArgumentException(
                    json + " cannot be converted to " + type.getSimpleName(), bad);
        }
    }

    private static Class<?> variantOf(Class<?> sealed, String name) {
        for (Class<?> candidate : sealed.getPermittedSubclasses()) {
            if (candidate.getSimpleName().equals(name)) {
                return candidate;
            }
        }
        throw new IllegalArgumentException(sealed.getSimpleName() + " has no " + name);
    }

    private static Object readScalar(JsonElement json, Class<?> raw) {
        if (raw.isEnum()) {
            return enumConstant(raw, json.getAsString());
        }
        return switch (raw.getName()) {
            case "int", "java.lang.Integer" -> json.getAsInt();
            case "long", "java.lang.Long" -> json.getAsLong();
            case "boolean", "java.lang.Boolean" -> json.getAsBoolean();
            case "char", "java.lang.Character" -> json.getAsString().charAt(0);
            case "java.lang.String" -> json.getAsString();
            case "java.time.Duration" -> Duration.ofNanos(json.getAsLong());
            default -> throw unsupported(raw);
        };
    }

    private static Object enumConstant(Class<?> raw, String name) {
        for (@Nullable Object constant : raw.getEnumConstants()) {
            if (constant instanceof Enum<?> candidate && candidate.name().equals(name)) {
                return candidate;
            }
        }
        throw new IllegalArgumentException(raw.getSimpleName() + " has no " + name);
    }

    private static Class<?> rawClassOf(Type type) {
        return switch (type) {
            case Class<?> raw -> raw;
            case ParameterizedType generic -> rawClassOf(generic.getRawType());
            default -> throw new IllegalArgumentException(type + " has no JSON form");
        };
    }

    private static Type argumentOf(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getActualTypeArguments()[0];
        }
        throw new IllegalArgumentException(type + " does not say what it holds");
    }

    private static IllegalArgumentException unsupported(Class<?> type) {
        return new IllegalArgumentException(type.getName() + " has no JSON form");
    }
}
