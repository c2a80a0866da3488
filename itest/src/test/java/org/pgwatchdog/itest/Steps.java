package org.pgwatchdog.itest;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/// For classes in which each test continues with the cluster that the previous one has left, by their `@Order`.
///
/// A test that is selected alone, or is repeated, first runs the earlier steps. After a failure the remaining steps fail at once,
/// instead of waiting for a cluster that is in an unknown state. No step may depend on one with the tag `night`.
final class Steps implements BeforeEachCallback, AfterEachCallback {
    private static final ExtensionContext.Namespace PROGRESS =
            ExtensionContext.Namespace.create(Steps.class);

    private static final class Progress {
        private int lastStep;
        private boolean failed;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Progress progress = progress(context);
        if (progress.failed) {
            throw new IllegalStateException("not run, because an earlier step has failed");
        }
        Object test = context.getRequiredTestInstance();
        int step = order(context.getRequiredTestMethod());
        List<Method> omitted =
                annotated(test, Order.class).stream()
                        .filter(method -> order(method) > progress.lastStep && order(method) < step)
                        .filter(method -> !isNightStep(method))
                        .sorted(Comparator.comparingInt(Steps::order))
                        .toList();
        for (Method method : omitted) {
            ReflectionSupport.invokeMethod(method, test);
            annotated(test, AfterEach.class)
                    .forEach(check -> ReflectionSupport.invokeMethod(check, test));
        }
        progress.lastStep = step;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        progress(context).failed |= context.getExecutionException().isPresent();
    }

    private static Progress progress(ExtensionContext context) {
        return context.getParent()
                .orElseThrow()
                .getStore(PROGRESS)
                .getOrComputeIfAbsent(Progress.class, _ -> new Progress(), Progress.class);
    }

    private static List<Method> annotated(Object test, Class<? extends Annotation> annotation) {
        return AnnotationSupport.findAnnotatedMethods(
                test.getClass(), annotation, HierarchyTraversalMode.BOTTOM_UP);
    }

    private static boolean isNightStep(Method method) {
        return AnnotationSupport.findRepeatableAnnotations(method, Tag.class).stream()
                .anyMatch(tag -> tag.value().equals("night"));
    }

    private static int order(Method method) {
        return method.getAnnotation(Order.class).value();
    }
}
