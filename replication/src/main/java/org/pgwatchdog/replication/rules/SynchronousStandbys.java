package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The meaning of `synchronous_standby_names`: each commit was confirmed by that many of the standbys with these names.
/// `FIRST` and `ANY` are alike in that.
///
/// @param count zero if replication is asynchronous
/// @param names in lower case; `*` stands for every name
public record SynchronousStandbys(int count, Set<String> names) {
    private static final Pattern COUNTED =
            Pattern.compile("(?:(?:any|first)\\s+)?([0-9]{1,9})\\s*\\((.*)\\)", Pattern.DOTALL);
    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*)\"|([^\\s,\"]+)");

    public SynchronousStandbys {
        names = Set.copyOf(names);
    }

    /// Reads a value that PostgreSQL has accepted.
    public static SynchronousStandbys of(String setting) {
        String text = setting.strip().toLowerCase(Locale.ROOT);
        Matcher counted = COUNTED.matcher(text);
        boolean hasCount = counted.matches();
        Set<String> names =
                NAME.matcher(hasCount ? counted.group(2) : text)
                        .results()
                        .map(name ->
                                name.group(1) == null
                                        ? name.group(2)
                                        : name.group(1).replace("\"\"", "\""))
                        .collect(Collectors.toSet());
        return new SynchronousStandbys(
                names.isEmpty() ? 0 : hasCount ? Integer.parseInt(counted.group(1)) : 1, names);
    }

    /// Whether a standby with this `application_name` may confirm commits.
    public boolean includes(String name) {
        return names.contains("*") || names.contains(name.toLowerCase(Locale.ROOT));
    }

    /// The backends that can be synchronous standbys of this primary, which are all the others.
    static Set<Integer> candidates(int primary, Map<Integer, String> names) {
        Set<Integer> others = new TreeSet<>(names.keySet());
        others.remove(primary);
        return others;
    }

    /// The setting with which `count` of these backends confirm a commit, or all if they are fewer; empty if there are none.
    ///
    /// @param names the `application_name` of each backend
    static String anyOf(int count, Set<Integer> backends, Map<Integer, String> names) {
        return backends.isEmpty()
                ? ""
                : backends.stream()
                        .sorted()
                        .map(id -> '"' + names.getOrDefault(id, "").replace("\"", "\"\"") + '"')
                        .collect(
                                Collectors.joining(
                                        ", ",
                                        "ANY " + Math.min(count, backends.size()) + " (",
                                        ")"));
    }

    /// The backends of which at least one confirms each commit; empty if a commit needs none of them.
    Set<Integer> backends(Map<Integer, String> backendNames) {
        Set<Integer> found = new TreeSet<>(backendNames.keySet());
        found.removeIf(id -> !includes(backendNames.getOrDefault(id, "")));
        return count > 0 && !names.contains("*") && found.size() == names.size() ? found : Set.of();
    }

    /// Whether an acknowledged commit may exist only on standbys whose positions are unknown.
    ///
    /// For example, the primary A is lost, the position of B is known, and that of C is not. With `ANY 1 (b, c)`, C
    /// alone may have confirmed the last commit. With `ANY 2 (b, c)`, B has every acknowledged commit.
    ///
    /// @param backends the names of all backends; a standby with another name is unknown
    /// @param unknown the names of the backends whose positions are unknown
    boolean mayBeLost(Collection<String> backends, Collection<String> unknown) {
        long strangers =
                names.stream()
                        .filter(name -> !name.equals("*"))
                        .filter(name -> backends.stream().noneMatch(name::equalsIgnoreCase))
                        .count();
        return count > 0 && unknown.stream().filter(this::includes).count() + strangers >= count;
    }
}
