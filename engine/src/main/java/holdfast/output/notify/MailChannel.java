package holdfast.output.notify;

import java.time.Duration;
import java.util.List;

/**
 * Sends email through the local {@code sendmail}, which every Unix mail system provides.
 *
 * @param sendmail the program
 * @param address the recipient
 * @param limit the timeout for submitting the message
 */
public record MailChannel(String sendmail, String address, Duration limit) implements Channel {

    public MailChannel {
        MailMessage.checked(address);
    }

    /** Whether the text is an acceptable email address or local user name. */
    public static boolean isAddress(String text) {
        return MailMessage.isAddress(text);
    }

    @Override
    public void send(Notice notice) throws NotifyException, InterruptedException {
        // With -i, a line with a single dot does not end the message. The recipient follows --, and is never read from
        // a header.
        DeliveryProcess.run(
                List.of(sendmail, "-i", "--", address), MailMessage.forSendmail(notice, address), limit, name());
    }

    /** Does nothing: the program was located when the channel was created, and only sending a message can test more. */
    @Override
    public void checkConnection() {}

    @Override
    public String name() {
        return "email to " + address;
    }

    @Override
    public String destination() {
        return "mail\n" + address;
    }
}
