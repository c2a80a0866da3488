/// The model of pg_hba.conf and pool_hba.conf. [HbaFile] parses the rules, and [Login] applies them.
///
/// Text is kept as Latin-1 characters, one for each byte, because neither program gives these files an encoding. Convert other
/// text with [HbaRule#bytes], and back with [HbaRule#shown].
@NullMarked
package org.pgwatchdog.replication.hba;

import org.jspecify.annotations.NullMarked;
