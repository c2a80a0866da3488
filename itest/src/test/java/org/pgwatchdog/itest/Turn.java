package org.pgwatchdog.itest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Tells the [Scheduler] when to run a test class. A class without this annotation is short and has no replicated databases.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@interface Turn {
    /// Whether the class runs a primary, standbys and several Pgpool-II. These keep a core busy, whereas other clusters mostly wait.
    boolean databases() default false;

    /// Roughly how long the class takes. The longest classes begin first, so that the run does not end with one of them.
    int minutes() default 1;
}
