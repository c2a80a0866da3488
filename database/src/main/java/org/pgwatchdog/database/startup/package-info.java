/// Predicts whether a server would start with a changed configuration, and prepares the start of one that was killed.
@NullMarked
package org.pgwatchdog.database.startup;

import org.jspecify.annotations.NullMarked;
