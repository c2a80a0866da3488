package org.pgwatchdog.daemon.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// The rewritten classes do what the compiled ones do, and leave nothing for the JVM to generate.
final class PlainMethodsTest {
    private sealed interface Shape {
        record Circle(double radius) implements Shape {}

        record Named(String name, int[] corners, long id, boolean closed) implements Shape {}

        record Empty() implements Shape {}
    }

    /// What is run as compiled and as rewritten.
    static final class Sample implements Supplier<String> {
        private static final int[] CORNERS = {1, 2};

        @Override
        public String get() {
            Shape named = new Shape.Named("a", CORNERS, 1L << 40, true);
            return String.join(
                    " ",
                    size(new Shape.Circle(2)),
                    size(new Shape.Circle(-1)),
                    size(named),
                    size(new Shape.Empty()),
                    size(null),
                    "" + named.equals(new Shape.Named("a", CORNERS, 1L << 40, true)),
                    "" + named.equals(new Shape.Named("a", CORNERS, 1L << 40, false)),
                    "" + named.equals(new Shape.Named("b", CORNERS, 1L << 40, true)),
                    "" + named.equals(new Shape.Empty()),
                    "" + new Shape.Circle(Double.NaN).equals(new Shape.Circle(Double.NaN)),
                    "" + new Shape.Named("a", null, 1L << 40, true).hashCode(),
                    "" + new Shape.Empty().hashCode());
        }

        private static String size(Shape shape) {
            return switch (shape) {
                case null -> "nothing";
                case Shape.Circle(var radius) when radius < 0 -> "negative";
                case Shape.Circle(var radius) -> "circle " + radius;
                case Shape.Named named -> named.name() + named.corners().length;
                case Shape.Empty _ -> "empty";
            };
        }
    }

    /// Defines the classes of this test anew, as rewritten.
    private static final class Rewritten extends ClassLoader {
        private final PlainMethods work = new PlainMethods(PlainMethodsTest.class.getClassLoader());
        private final Map<String, Boolean> changed = new ConcurrentHashMap<>();

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(PlainMethodsTest.class.getName() + "$")) {
                return super.loadClass(name, resolve);
            }
            Class<?> known = findLoadedClass(name);
            return known == null ? define(name) : known;
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file =
                    PlainMethodsTest.class.getResourceAsStream(
                            name.substring(name.lastIndexOf('.') + 1) + ".class")) {
                byte[] before = Objects.requireNonNull(file).readAllBytes();
                byte[] after = work.rewrite(before);
                changed.put(
                        name.substring(name.lastIndexOf('$') + 1), !Arrays.equals(after, before));
                return defineClass(name, after, 0, after.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void rewrittenClassesDoTheSame() throws ReflectiveOperationException {
        Rewritten loader = new Rewritten();
        var constructor = loader.loadClass(Sample.class.getName()).getDeclaredConstructor();
        constructor.setAccessible(true);
        Supplier<?> rewritten = (Supplier<?>) constructor.newInstance();

        assertThat(rewritten.get()).isEqualTo(new Sample().get());
        assertThat(loader.changed)
                .containsEntry("Sample", true)
                .containsEntry("Named", true)
                .containsEntry("Shape", false);
    }
}
