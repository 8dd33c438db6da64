package holdfast.remote.node.ssh;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.OptionalLong;

/** Retains the first bytes of a stream, records when a marker arrives, and discards the rest. */
final class StreamCapture extends OutputStream {

    private final long limit;
    private final byte[] marker;
    private final int[] fallback;
    private final Runnable onMarker;
    private final Runnable onLimitExceeded;
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private int matched;
    private boolean limitExceeded;
    private OptionalLong markerAt = OptionalLong.empty();

    StreamCapture(long limit, byte[] marker, Runnable onMarker, Runnable onLimitExceeded) {
        this.limit = limit;
        this.marker = marker.clone();
        this.fallback = fallback(marker);
        this.onMarker = onMarker;
        this.onLimitExceeded = onLimitExceeded;
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        boolean crossed;
        synchronized (this) {
            findMarker(bytes, offset, length);
            int room = (int) Math.min(length, limit - kept.size());
            kept.write(bytes, offset, room);
            crossed = room < length && !limitExceeded;
            limitExceeded |= crossed;
        }
        if (crossed) {
            onLimitExceeded.run();
        }
    }

    synchronized byte[] bytes() {
        return kept.toByteArray();
    }

    synchronized boolean isLimitExceeded() {
        return limitExceeded;
    }

    synchronized OptionalLong markerAt() {
        return markerAt;
    }

    /** Knuth-Morris-Pratt search, since the marker may be split across writes. */
    private void findMarker(byte[] bytes, int offset, int length) {
        if (marker.length == 0 || markerAt.isPresent()) {
            return;
        }
        for (int i = offset; i < offset + length; i++) {
            while (matched > 0 && marker[matched] != bytes[i]) {
                matched = fallback[matched - 1];
            }
            if (marker[matched] == bytes[i] && ++matched == marker.length) {
                markerAt = OptionalLong.of(System.nanoTime());
                onMarker.run();
                return;
            }
        }
    }

    private static int[] fallback(byte[] marker) {
        int[] table = new int[marker.length];
        for (int i = 1, k = 0; i < marker.length; i++) {
            while (k > 0 && marker[k] != marker[i]) {
                k = table[k - 1];
            }
            if (marker[k] == marker[i]) {
                k++;
            }
            table[i] = k;
        }
        return table;
    }
}
