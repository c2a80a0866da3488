/// What all steps on a server have in common: how they wait, and how they fail.
@NullMarked
package org.pgwatchdog.replication.step;

import org.jspecify.annotations.NullMarked;
