package org.pgwatchdog.itest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Tells the [Scheduler] that a test class runs a primary, standbys and several Pgpool-II. These use about half a core, whereas other clusters
/// mostly wait.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@interface RunsDatabases {}
