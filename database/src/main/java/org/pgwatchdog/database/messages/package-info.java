/// Reads the messages of PostgreSQL's programs and servers, whatever their language.
@NullMarked
package org.pgwatchdog.database.messages;

import org.jspecify.annotations.NullMarked;
