package org.pgwatchdog.daemon.loop;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.pgwatchdog.command.time.Waits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for answers of the core, for monitors that ask it now and then.
public final class CoreAnswers {
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(CoreAnswers.class);

    private CoreAnswers() {}

    /// The answer; empty if there is none within two seconds, or if the thread is interrupted, which stays set.
    public static <T> Optional<T> await(CompletionStage<T> question) {
        return await(question, PATIENCE);
    }

    /// The same with another limit.
    public static <T> Optional<T> await(CompletionStage<T> question, Duration limit) {
        try {
            return Waits.answer(question.toCompletableFuture(), limit);
        } catch (ExecutionException refused) {
            LOG.debug("the core does not answer", refused);
            return Optional.empty();
        }
    }
}
