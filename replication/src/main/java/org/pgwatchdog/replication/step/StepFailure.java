package org.pgwatchdog.replication.step;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.FileSystemException;
import org.pgwatchdog.replication.rules.Trouble;

/// A step that was not carried out.
public final class StepFailure extends Exception {
    @Serial private static final long serialVersionUID = 1L;

    private final transient Trouble trouble;

    public StepFailure(Trouble trouble) {
        super(trouble.toString());
        this.trouble = trouble;
    }

    public StepFailure(Trouble.Code code, String cause, String remedy) {
        this(new Trouble(code, cause, remedy));
    }

    /// One for which no remedy is known.
    public static StepFailure of(String cause) {
        return new StepFailure(Trouble.Code.STEP_FAILED, cause, "");
    }

    public static StepFailure of(Exception cause) {
        return of(String.valueOf(cause.getMessage()));
    }

    /// The message of a [FileSystemException] may be only a file name.
    public static String reason(IOException e) {
        return e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage());
    }

    public Trouble trouble() {
        return trouble;
    }
}
