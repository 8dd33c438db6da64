package holdfast.remote.node.ssh;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Converts low-level exceptions to readable reasons. */
final class Failures {

    private Failures() {}

    /** MINA wraps the JDK's exception, and keeps its message. */
    static boolean isRefusal(Throwable problem) {
        return String.valueOf(problem.getMessage()).contains("Connection refused");
    }

    static String reason(Throwable problem) {
        Throwable cause = problem;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof NoRouteToHostException) {
            return "no route to host";
        }
        if (cause instanceof ConnectException || message.contains("Connection refused")) {
            return message.isEmpty() || message.equals("null") ? "connection refused" : lower(message);
        }
        if (cause instanceof ClosedChannelException) {
            return "the connection was closed";
        }
        if (message.contains("heartbeat requests without reply")) {
            return "the server stopped responding to keepalives";
        }
        if (message.contains("Connection reset") || message.contains("Broken pipe")) {
            return "connection reset by peer";
        }
        if (cause.getMessage() == null) {
            return cause.getClass().getSimpleName();
        }
        return Clean.line(message, TextSize.VALUE);
    }

    private static String lower(String message) {
        return Clean.line(Character.toLowerCase(message.charAt(0)) + message.substring(1), TextSize.VALUE);
    }
}
