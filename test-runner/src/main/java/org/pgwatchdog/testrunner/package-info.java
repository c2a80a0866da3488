/// What `./test` adds to JUnit and Maven: shards, the CPU time of each test class, and the summary. The summary uses nothing but the JDK,
/// because `./test` runs it from its source files.
@NullMarked
package org.pgwatchdog.testrunner;

import org.jspecify.annotations.NullMarked;
