/// Predicts whether a server would start with a changed configuration.
@NullMarked
package org.pgwatchdog.database.startup;

import org.jspecify.annotations.NullMarked;
