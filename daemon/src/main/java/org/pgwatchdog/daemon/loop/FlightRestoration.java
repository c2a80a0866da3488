package org.pgwatchdog.daemon.loop;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.Watchdog;
import org.pgwatchdog.core.model.MonotonicTime;

/// Rebuilds a core from the JSON of [FlightCheckpoint]. Only classes of the core and plain collections are created,
/// whatever the file names. Objects are created without their constructors and filled afterwards, because they refer to
/// each other in cycles.
///
/// Checkpoints of earlier versions are read, too: [FlightNames] has the names that classes and fields had, and a field
/// that is missing in the file was added later and gets the value that it has in a new core.
final class FlightRestoration {
    private final List<Object> objects = new ArrayList<>();

    private FlightRestoration() {}

    /// Rebuilds the core.
    ///
    /// @param type the expected class of the core
    /// @throws IllegalArgumentException if `forms` is not such a core of this version
    static <C> C core(JsonArray forms, Class<C> type) {
        try {
            FlightRestoration restoration = new FlightRestoration();
            for (JsonElement form : forms) {
                restoration.objects.add(empty(className(form)));
            }
            for (int index = 0; index < forms.size(); index++) {
                restoration.fill(restoration.objects.get(index), forms.get(index));
            }
            if (type.isInstance(restoration.objects.getFirst())) {
                return type.cast(restoration.objects.getFirst());
            }
            throw new IllegalArgumentException("the checkpoint does not contain a core");
        } catch (ReflectiveOperationException
                | RuntimeException bad) { // Unchecked file contents can cause any exception here.
            throw new IllegalArgumentException(
                    "the checkpoint does not match this version of the core: " + bad, bad);
        }
    }

    private static String className(JsonElement form) {
        return form.getAsJsonObject().get("class").getAsString();
    }

    private static Object empty(String name) throws ReflectiveOperationException {
        return switch (name) {
            case "java.util.ArrayList" -> new ArrayList<>();
            case "java.util.ArrayDeque" -> new ArrayDeque<>();
            case "java.util.TreeSet" -> new TreeSet<>();
            case "java.util.TreeMap" -> new TreeMap<>();
            default -> allocate(coreClass(name));
        };
    }

    private static Class<?> coreClass(String name) throws ClassNotFoundException {
        if (!name.startsWith(FlightCheckpoint.CORE_PACKAGE)) {
            throw new IllegalArgumentException(name + " is not a class of the core");
        }
        return Class.forName(FlightNames.ofClass(name), true, Watchdog.class.getClassLoader());
    }

    /// Creates an object without calling its constructor, as the JDK does for deserialization. The class is called by
    /// reflection because the compiler's warning about it cannot be suppressed.
    private static Object allocate(Class<?> type) throws ReflectiveOperationException {
        Class<?> kind = Class.forName("sun.reflect.ReflectionFactory");
        Object factory = kind.getMethod("getReflectionFactory").invoke(null);
        Constructor<?> maker =
                (Constructor<?>)
                        kind.getMethod(
                                        "newConstructorForSerialization",
                                        Class.class,
                                        Constructor.class)
                                .invoke(factory, type, Object.class.getDeclaredConstructor());
        return maker.newInstance();
    }

    @SuppressWarnings("unchecked") // The collection was created here and takes any element.
    private void fill(Object one, JsonElement form) throws ReflectiveOperationException {
        if (one instanceof Collection<?> collection) {
            for (JsonElement item : form.getAsJsonObject().getAsJsonArray("items")) {
                ((Collection<@Nullable Object>) collection).add(value(item));
            }
            return;
        }
        if (one instanceof TreeMap<?, ?> map) {
            List<Object> all = items(form.getAsJsonObject().get("items"));
            for (int index = 0; index < all.size(); index += 2) {
                ((TreeMap<Object, Object>) map).put(all.get(index), all.get(index + 1));
            }
            return;
        }
        JsonObject values = form.getAsJsonObject().getAsJsonObject("fields");
        List<Field> fields = FlightCheckpoint.fieldsOf(one.getClass());
        int known = 0;
        for (Field field : fields) {
            JsonElement value = values.get(field.getName());
            if (value == null) {
                value = values.get(FlightNames.before(field.getDeclaringClass(), field.getName()));
            }
            if (value != null) {
                field.set(one, value(value));
                known++;
            } else if (!field.getType().isPrimitive()) {
                field.set(one, added(field.getType()));
                known += fillExtracted(one, field, values);
            }
        }
        if (known != values.size()) {
            throw new IllegalArgumentException(one.getClass() + " has different fields");
        }
    }

    /// Gives a new part the values that its owner had when the file was written, and returns their number.
    private int fillExtracted(Object owner, Field part, JsonObject values)
            throws ReflectiveOperationException {
        int count = 0;
        for (String name : FlightNames.movedInto(part.getDeclaringClass(), part.getName())) {
            if (values.has(name)) {
                Field moved = part.getType().getDeclaredField(name);
                moved.setAccessible(true);
                moved.set(part.get(owner), value(values.get(name)));
                count++;
            }
        }
        return count;
    }

    /// The value of a field that was added after the file was written: a moment long ago, nothing, an empty collection, the
    /// part of the core that has this type, or a new one. Numbers are 0, and truths false.
    private @Nullable Object added(Class<?> type) throws ReflectiveOperationException {
        if (type == MonotonicTime.class) {
            return MonotonicTime.ZERO;
        }
        if (type.isRecord()) {
            return null;
        }
        if (!type.getName().startsWith(FlightCheckpoint.CORE_PACKAGE)) {
            return empty(type.getName());
        }
        for (Object part : objects) {
            if (part.getClass() == type) {
                return part;
            }
        }
        Constructor<?> maker = type.getDeclaredConstructors()[0];
        List<@Nullable Object> arguments = new ArrayList<>();
        for (Class<?> parameter : maker.getParameterTypes()) {
            arguments.add(added(parameter));
        }
        maker.setAccessible(true);
        return maker.newInstance(arguments.toArray());
    }

    private @Nullable Object value(JsonElement json) throws ReflectiveOperationException {
        if (json.isJsonNull()) {
            return null;
        }
        if (json instanceof JsonPrimitive plain) {
            if (plain.isString()) {
                return plain.getAsString();
            }
            if (plain.isBoolean()) {
                return plain.getAsBoolean();
            }
            return plain.getAsInt();
        }
        JsonObject tagged = json.getAsJsonObject();
        String tag = tagged.keySet().iterator().next();
        JsonElement content = tagged.get(tag);
        return switch (tag) {
            case "ref" -> objects.get(content.getAsInt());
            case "long" -> content.getAsLong();
            case "char" -> content.getAsString().charAt(0);
            case "duration" -> Duration.ofNanos(content.getAsLong());
            case "enum" -> constant(coreClass(content.getAsString()), tagged.get("name"));
            case "record" -> record(coreClass(content.getAsString()), tagged.getAsJsonArray("of"));
            case "optional" -> items(content).stream().findFirst();
            case "optionalInt" ->
                    items(content).stream().mapToInt(number -> (Integer) number).findFirst();
            case "rules" -> rules(content.getAsString());
            case "list" -> List.copyOf(items(content));
            default ->
                    throw new IllegalArgumentException("'" + tag + "' is not a known value type");
        };
    }

    private static Object rules(String name) {
        Object rules = FlightOrigin.RULES.get(name);
        if (rules == null) {
            throw new IllegalArgumentException("there are no rules '" + name + "'");
        }
        return rules;
    }

    private List<Object> items(JsonElement array) throws ReflectiveOperationException {
        List<Object> items = new ArrayList<>();
        for (JsonElement item : array.getAsJsonArray()) {
            Object value = value(item);
            if (value == null) {
                throw new IllegalArgumentException("a value is missing");
            }
            items.add(value);
        }
        return items;
    }

    private static Object constant(Class<?> type, JsonElement name) {
        for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equals(name.getAsString())) {
                return constant;
            }
        }
        throw new IllegalArgumentException(type + " has no " + name);
    }

    private Object record(Class<?> type, JsonArray components) throws ReflectiveOperationException {
        RecordComponent[] declared = type.getRecordComponents();
        if (declared == null || declared.length < components.size()) {
            throw new IllegalArgumentException(type + " has different components");
        }
        Class<?>[] types = new Class<?>[declared.length];
        @Nullable Object[] values = new @Nullable Object[declared.length];
        for (int index = 0; index < declared.length; index++) {
            types[index] = declared[index].getType();
            if (index < components.size()) {
                values[index] = value(components.get(index));
            } else if (types[index] == boolean.class) {
                values[index] = false;
            } else if (types[index] == Optional.class) {
                values[index] = Optional.empty();
            } else {
                throw new IllegalArgumentException(type + " has different components");
            }
        }
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }
}
