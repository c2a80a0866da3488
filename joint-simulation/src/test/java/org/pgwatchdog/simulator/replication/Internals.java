package org.pgwatchdog.simulator.replication;

import java.lang.reflect.Field;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/// Access to members of the product that are not public.
final class Internals {
    private Internals() {}

    static <T> T field(Object owner, String name, Class<T> type) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    /// Calls a static factory method whose parameters are strings.
    static <T> T create(Class<T> type, String name, String... arguments) {
        Class<?>[] parameters = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        return type.cast(
                ReflectionSupport.invokeMethod(
                        ReflectionSupport.findMethod(type, name, parameters).orElseThrow(),
                        null,
                        (Object[]) arguments));
    }
}
