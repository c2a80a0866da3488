package org.pgwatchdog.vip;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.vip.linux.AddressText;

/// A configured command line with the placeholder `$_IP_$`, in the native syntax.
///
/// It is split at blanks, without a shell and without quoting, and each `$_IP_$` is replaced by the address. The
/// program is the first word if that begins with `/`, otherwise `<path>/<word>` (protocol v4, 11.4; native `wd_if.c
/// exec_if_cmd`, `create_argv`). There are three differences from natives: each command is checked by its own first
/// word, not by that of `if_up_cmd`; a program that is missing in that directory is searched where a shell would find
/// it; and a command with too many words is refused, not cut off. Immutable.
///
/// @param key the parameter, for messages (`if_up_cmd`)
/// @param pathKey the parameter of the program's directory (`if_cmd_path`)
/// @param text the command; may be empty
/// @param path the directory used when the first word is not absolute
public record CommandTemplate(String key, String text, String pathKey, String path) {
    /// The placeholder for the address.
    public static final String ADDRESS_MARK = "$_IP_$";

    private static final Set<String> ADDRESS_TOOLS = Set.of("ip", "ifconfig");

    /// Arguments that make `ip` act in another network namespace.
    private static final Set<String> ELSEWHERE = Set.of("netns", "-n", "-netns");

    /// Directories for programs that are not in the configured one, as with `arping_cmd = 'true'`.
    private static final List<Path> PROGRAM_DIRECTORIES =
            List.of(
                    Path.of("/usr/sbin"),
                    Path.of("/usr/bin"),
                    Path.of("/sbin"),
                    Path.of("/bin"),
                    Path.of("/usr/local/sbin"),
                    Path.of("/usr/local/bin"));

    private static final Set<String> SUDO_OPTIONS_WITH_VALUE = Set.of("-u", "-g");

    /// Whether there is nothing to run.
    public boolean isEmpty() {
        return text.isBlank();
    }

    /// Whether the command has at most [VipLimits#COMMAND_WORDS_MAX] words.
    boolean fits() {
        return words(text).size() <= VipLimits.COMMAND_WORDS_MAX;
    }

    /// The command for one address.
    ///
    /// @throws IllegalStateException if [#problems()] would name a fatal problem of the text itself
    public CommandLine expand(InetAddress address) {
        List<String> words = words(text.replace(ADDRESS_MARK, AddressText.of(address)));
        if (words.isEmpty() || words.size() > VipLimits.COMMAND_WORDS_MAX) {
            throw new IllegalStateException(
                    key + " has " + words.size() + " words: '" + text + "'");
        }
        return new CommandLine(
                key, program(words.getFirst()), words.subList(1, words.size()), Map.of());
    }

    /// Whether the command puts an address on an interface of this host: its program, after an optional `sudo`, is `ip`
    /// or `ifconfig`, and it does not act in another network namespace.
    public boolean concernsLocalAddress() {
        List<String> words = withoutSudo(words(text));
        return !words.isEmpty()
                && ADDRESS_TOOLS.contains(fileName(words.getFirst()))
                && words.stream().noneMatch(ELSEWHERE::contains);
    }

    /// Whether the command is `arping` itself, after an optional `sudo`, and not a script that may do more.
    boolean isArping() {
        List<String> words = withoutSudo(words(text));
        return !words.isEmpty() && fileName(words.getFirst()).equals("arping");
    }

    private static List<String> withoutSudo(List<String> words) {
        if (words.isEmpty() || !fileName(words.getFirst()).equals("sudo")) {
            return words;
        }
        int next = 1;
        while (next < words.size() && words.get(next).startsWith("-")) {
            next += SUDO_OPTIONS_WITH_VALUE.contains(words.get(next)) ? 2 : 1;
        }
        return words.subList(Math.min(next, words.size()), words.size());
    }

    /// The problems of the command, judged by the files as they are now. An empty command has none: whether it may be
    /// empty is checked by its user.
    public List<ConfigProblem> problems() {
        List<String> words = words(text);
        if (words.isEmpty()) {
            return List.of();
        }
        var problems = new ArrayList<ConfigProblem>();
        if (words.size() > VipLimits.COMMAND_WORDS_MAX) {
            problems.add(
                    fatal(
                            "has "
                                    + words.size()
                                    + " words, at most "
                                    + VipLimits.COMMAND_WORDS_MAX
                                    + " are allowed; put the command into a script"));
        }
        String word = words.getFirst();
        if (!word.startsWith("/") && !path.startsWith("/")) {
            problems.add(fatal("needs an absolute " + pathKey + ", not '" + path + "'"));
            return problems;
        }
        checkFile(word, program(word), problems);
        return problems;
    }

    private void checkFile(String word, Path program, List<ConfigProblem> problems) {
        String origin =
                word.startsWith("/") ? "" : " (" + pathKey + " '" + path + "' + '" + word + "')";
        if (!Files.exists(program)) {
            problems.add(fatal("there is no file " + program + origin));
        } else if (!Files.isRegularFile(program)) {
            problems.add(fatal(program + origin + " is not a file"));
        } else if (!Files.isExecutable(program)) {
            problems.add(fatal(program + origin + " is not executable for this user"));
        } else if (FileTrust.writableByOthers(program)) {
            problems.add(
                    ConfigProblem.warning(
                            key,
                            "all users can modify "
                                    + program
                                    + origin
                                    + "; remove the write permission of others (chmod o-w)"));
        }
    }

    private ConfigProblem fatal(String what) {
        return ConfigProblem.error(key, what);
    }

    private Path program(String word) {
        if (word.startsWith("/")) {
            return Path.of(word);
        }
        Path configured = Path.of(path, word);
        return Files.exists(configured)
                ? configured
                : PROGRAM_DIRECTORIES.stream()
                        .map(directory -> directory.resolve(word))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .orElse(configured);
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.split("[ \t]+")).filter(word -> !word.isEmpty()).toList();
    }

    private static String fileName(String word) {
        return word.substring(word.lastIndexOf('/') + 1);
    }
}
