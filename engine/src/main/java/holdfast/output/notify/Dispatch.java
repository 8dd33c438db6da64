package holdfast.output.notify;

import holdfast.base.text.Digests;
import holdfast.output.notify.Notification.Event;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Delivers one notification, in parts if necessary, so that an event that is rejected does not block the others. */
public final class Dispatch {

    private static final int MAX_NOTICES = 20;

    /** No further part is started after this time, so that the channel's lock does not expire. */
    private static final Duration TIME_LIMIT = Duration.ofMinutes(2);

    /** Sends one notice. */
    public interface Sender {
        void send(Notification part) throws NotifyException, InterruptedException;
    }

    private final Notification notification;
    private final Sender sender;
    private final Set<Event> undelivered;
    private final long start = System.nanoTime();
    private int notices;

    public Dispatch(Notification notification, Sender sender) {
        this.notification = notification;
        this.sender = sender;
        this.undelivered = new LinkedHashSet<>(notification.events());
    }

    /**
     * Sends the events, and returns the error unless all were delivered.
     *
     * @param backlog the {@link #backlog} of the previous run
     */
    public Optional<String> send(Map<String, String> backlog) throws InterruptedException {
        List<Event> all = notification.events();
        Optional<NotifyException> failure = attempt(all);
        if (failure.isPresent()) {
            Predicate<Event> isOld = event -> state(event).equals(backlog.get(event.key()));
            List<Event> old = all.stream().filter(isOld).toList();
            boolean isMixed = !old.isEmpty() && old.size() < all.size();
            // A command or mail server does not say whether the content was at fault.
            if (isMixed) {
                sendPart(all.stream().filter(isOld.negate()).toList());
            }
            if (failure.get().isRejection()) {
                if (isMixed) {
                    sendPart(old);
                } else {
                    sendHalves(all);
                }
            }
        }
        return failure.filter(any -> !undelivered.isEmpty()).map(NotifyException::why);
    }

    public Notification undelivered() {
        return new Notification(List.copyOf(undelivered), notification.conditions());
    }

    /** Identifies the undelivered events for the next run. */
    public Map<String, String> backlog() {
        return undelivered.stream().collect(Collectors.toMap(Event::key, this::state, (one, same) -> one));
    }

    private String state(Event event) {
        return Digests.sha256(notification.conditions().getOrDefault(event.key(), ""));
    }

    private void sendPart(List<Event> events) throws InterruptedException {
        if (notices < MAX_NOTICES
                && System.nanoTime() - start < TIME_LIMIT.toNanos()
                && attempt(events).filter(NotifyException::isRejection).isPresent()) {
            sendHalves(events);
        }
    }

    private void sendHalves(List<Event> events) throws InterruptedException {
        if (events.size() > 1) {
            sendPart(events.subList(0, events.size() / 2));
            sendPart(events.subList(events.size() / 2, events.size()));
        }
    }

    private Optional<NotifyException> attempt(List<Event> events) throws InterruptedException {
        try {
            if (!events.isEmpty()) {
                notices++;
                sender.send(new Notification(events, notification.conditions()));
            }
            events.forEach(undelivered::remove);
            return Optional.empty();
        } catch (NotifyException e) {
            return Optional.of(e);
        }
    }
}
