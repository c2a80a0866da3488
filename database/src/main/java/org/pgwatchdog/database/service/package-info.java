/// Requests to the service manager. Only for this module and the daemon.
@NullMarked
package org.pgwatchdog.database.service;

import org.jspecify.annotations.NullMarked;
