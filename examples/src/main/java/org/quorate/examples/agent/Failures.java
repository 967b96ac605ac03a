package org.quorate.examples.agent;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterException.Problem;
import org.quorate.examples.json.JsonObject;

/** Turns exceptions into the message and the reason that a user or client receives. */
public final class Failures {
    private Failures() {}

    /** Returns the exception inside any {@link CompletionException}s. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) cause = cause.getCause();
        return cause;
    }

    /** Returns the message for a user. Names the type of exceptions whose messages are not written for users. */
    public static String message(Throwable failure) {
        Throwable cause = cause(failure);
        String message = cause.getMessage();
        if (message == null) return cause.toString();
        if (cause instanceof ClusterException refused)
            return refused.code() == Code.JOIN_REFUSED && !refused.problems().isEmpty() ? problems(refused) : message;
        return cause instanceof AdminException || cause instanceof IllegalArgumentException
                ? message
                : cause.getClass().getSimpleName() + ": " + message;
    }

    /** Returns problems for programs. */
    public static List<JsonObject> json(List<Problem> problems) {
        return problems.stream()
                .map(each -> new JsonObject()
                        .put("code", each.code())
                        .put("message", each.message())
                        .putText("node", each.node())
                        .put("forceable", each.isForceable()))
                .toList();
    }

    /** Returns each problem on its own line. */
    private static String problems(ClusterException refused) {
        StringBuilder text = new StringBuilder("cannot join the cluster; nothing has changed:");
        for (Problem each : refused.problems())
            text.append(each.isError() ? "\n  ! " : "\n  * ").append(each.message());
        if (refused.problems().stream().allMatch(each -> !each.isError() || each.isForceable()))
            text.append("\nUse --force to join in spite of these problems.");
        return text.toString();
    }

    /** Returns the reason for programs, such as {@code NOT_IN_CLUSTER}; empty if there is none. */
    public static String reason(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof AdminException refused) return refused.reason();
        return cause instanceof ClusterException refused ? refused.code().name() : "";
    }
}
