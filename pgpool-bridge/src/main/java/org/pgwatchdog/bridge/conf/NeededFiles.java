package org.pgwatchdog.bridge.conf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The files without which a daemon does not start: its configuration with all included files, the node id, and the secrets
/// given as `file:PATH`.
public final class NeededFiles {
    private NeededFiles() {}

    /// The existing ones, absolute, in the order in which the daemon reads them.
    ///
    /// @param files at least one, in the order of `-f`
    public static List<Path> of(List<Path> files) {
        PgpoolConf conf = PgpoolConf.read(files);
        Set<Path> needed = new LinkedHashSet<>(conf.files());
        needed.add(conf.directory().resolve(StandardFiles.NODE_ID_FILE));
        for (ConfEntry entry : conf.entries()) {
            boolean counts = conf.find(entry.key()).filter(entry::equals).isPresent();
            boolean isSecret = Parameters.find(entry.key()).filter(Parameter::secret).isPresent();
            if (counts && isSecret) {
                SecretFile.namedBy(entry.value())
                        .map(conf.directory()::resolve)
                        .ifPresent(needed::add);
            }
        }
        return needed.stream().map(Path::toAbsolutePath).filter(Files::exists).distinct().toList();
    }
}
