package org.pgwatchdog.daemon;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The parameters whose effect a test checks after a reload. [ReloadDaemonTest] requires such a test for each one that a reload applies.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Reloads {
    String[] value();
}
