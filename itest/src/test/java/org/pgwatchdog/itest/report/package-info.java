/// The summary with which `./test` ends. It uses nothing but the JDK, because `./test` runs it from its source files.
@NullMarked
package org.pgwatchdog.itest.report;

import org.jspecify.annotations.NullMarked;
