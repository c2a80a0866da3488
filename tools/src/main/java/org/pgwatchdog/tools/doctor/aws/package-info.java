/// The checks of `pgwatchdog doctor` for AWS: metadata and credentials of this instance, and everything that a takeover
/// will need, tested by dry runs where AWS supports them. Changes nothing, except repairs ordered by `--fix`.
@NullMarked
package org.pgwatchdog.tools.doctor.aws;

import org.jspecify.annotations.NullMarked;
