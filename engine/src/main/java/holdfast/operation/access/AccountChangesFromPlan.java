package holdfast.operation.access;

import static holdfast.operation.access.AccessState.ACCOUNT;
import static holdfast.operation.access.AccessState.ACTIVE;
import static holdfast.operation.access.AccessState.KEY;
import static holdfast.operation.access.AccessState.NO;
import static holdfast.operation.access.AccessState.ROOT;
import static holdfast.operation.access.AccessState.TOKEN;
import static holdfast.operation.access.AccessState.USER;
import static holdfast.operation.access.AccessState.YES;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.PublicKeyLine;
import holdfast.operation.journal.Entry;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives what a run did to accounts from its plan, if the node has no measured {@link AccountChanges}. */
public final class AccountChangesFromPlan {

    private static final Pattern ADMIN = Pattern.compile("\\Auser='([^']+)'\\n");
    private static final Pattern EXPIRY = Pattern.compile("\\Achage -E '?(-?\\d+)'? -- '([^']+)'");
    private static final Pattern PRINCIPAL = Pattern.compile("'([^'\\s/!]+@[\\w.-]+)(![\\w.-]+)?'");
    private static final Pattern KEY_FILE =
            Pattern.compile("(?:/etc/pve/priv|/root/\\.ssh|.*/([^/]+)/\\.ssh)/authorized_keys2?");

    /** Marks a user or token that a command names, although its change is not known. */
    private static final String NAMED = "named";

    private AccountChangesFromPlan() {}

    public static AccountChanges of(Entry.Planned plan) {
        AccountChanges record = new AccountChanges(new AccessState(), new AccessState(), false);
        for (Entry.FileChange file : plan.files()) {
            Matcher path = KEY_FILE.matcher(file.path());
            if (path.matches()) {
                String subject = account(record, path.group(1) == null ? "root" : path.group(1), true);
                keys(record.before(), subject, text(file.before()));
                keys(record.after(), subject, text(file.after()));
            }
        }
        // In reverse, so that the creation of an account overrides what its later steps assume.
        plan.commands().reversed().forEach(command -> add(record, command.command()));
        return record;
    }

    private static void add(AccountChanges record, String command) {
        Matcher admin = ADMIN.matcher(command);
        Matcher expiry = EXPIRY.matcher(command);
        if (admin.find()) {
            addAdminStep(record, admin.group(1), command);
        } else if (expiry.find()) {
            addExpiry(record, expiry.group(2), expiry.group(1));
        } else if (command.contains("pveum ")) {
            addPrincipals(record, command);
        }
    }

    /** Recognizes the scripts with which the fix of {@code host.admin-account} and its undo change an account. */
    private static void addAdminStep(AccountChanges record, String name, String script) {
        String subject = account(record, name, /* isRoot= */ true);
        boolean removesKeys = script.contains("grep -vxF");
        boolean grantsRoot = script.contains("useradd ") || script.contains("visudo ");
        boolean deletesAccount = script.contains("userdel ");
        // The script has the keys as a quoted word.
        String quotedWordsAsLines = script.replace('\'', '\n');
        keys(removesKeys ? record.before() : record.after(), subject, quotedWordsAsLines);
        if (grantsRoot) {
            record.before().put(subject, ROOT, NO);
        } else if (deletesAccount) {
            record.after().put(subject, ACTIVE, NO);
        }
    }

    /** A fix expires an account on day 0, and only one with root access. An offboarding uses day 1. Any other day renews it. */
    private static void addExpiry(AccountChanges record, String name, String day) {
        boolean isFix = day.equals("0");
        String subject = account(record, name, /* isRoot= */ isFix);
        if (isFix || day.equals("1")) {
            record.after().put(subject, ACTIVE, NO);
        } else {
            record.before().put(subject, ACTIVE, NO);
        }
    }

    private static void addPrincipals(AccountChanges record, String command) {
        Matcher id = PRINCIPAL.matcher(command);
        while (id.find()) {
            String subject = id.group(2) == null ? USER + id.group(1) : TOKEN + id.group(1) + id.group(2);
            record.before().put(subject, NAMED, YES);
            record.after().put(subject, NAMED, YES);
            if (command.endsWith(" --enable 0")) {
                record.before().put(subject, ACTIVE, YES);
            }
        }
    }

    private static String account(AccountChanges record, String name, boolean isRoot) {
        String subject = ACCOUNT + name;
        if (!record.before().exists(name)) {
            record.before().put(subject, ACTIVE, YES).put(subject, ROOT, isRoot ? YES : NO);
            record.after().put(subject, ACTIVE, YES).put(subject, ROOT, isRoot ? YES : NO);
        }
        return subject;
    }

    private static void keys(AccessState state, String subject, String text) {
        PublicKeyLine.in(text).forEach(key -> state.put(subject, KEY + key.fingerprint(), key.comment()));
    }

    private static String text(Optional<String> base64) {
        try {
            return new String(Base64.getDecoder().decode(base64.orElse("")), UTF_8);
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }
}
