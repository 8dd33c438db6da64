package holdfast.checks.access;

import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.Pveum;
import holdfast.model.access.RotationSchedule;
import holdfast.model.access.TokenNote;
import holdfast.model.access.UserConfig.Token;
import java.time.LocalDate;
import java.util.Optional;

/**
 * What is recorded about a token, in its comment or the access list. {@code --comment} replaces the entire comment, so
 * all checks advise the same command, which adds everything that is missing.
 */
record TokenComment(Token token, boolean hasOwner, boolean hasPurpose, boolean hasDate) {

    static TokenComment of(Token token, Optional<AccessList> list, LocalDate today) {
        Optional<TokenEntry> entry = list.flatMap(known -> known.token(token.id()));
        TokenNote note = token.note();
        return new TokenComment(
                token,
                note.owner().or(() -> entry.flatMap(TokenEntry::owner)).isPresent(),
                note.purpose().or(() -> entry.flatMap(TokenEntry::purpose)).isPresent(),
                new RotationSchedule(list, 0).age(token, today).isPresent());
    }

    String advice() {
        String comment = (hasDate ? token.comment() : without("created|rotated"))
                + (hasOwner ? "" : " owner=NAME")
                + (hasPurpose ? "" : " purpose=\"PURPOSE\"")
                + (hasDate ? "" : " created=YYYY-MM-DD");
        return "complete the token's comment: " + command("", comment);
    }

    /** Proxmox VE does not record the date of the new secret, so the command adds it. */
    String regenerate() {
        return command("--regenerate 1 ", without("rotated") + " rotated=") + "\"$(date -uI)\"";
    }

    /** The first occurrence of a key applies, even if it is not valid. */
    private String without(String keys) {
        return token.comment().replaceAll("(?:^|[\\s,;])(?:" + keys + ")=(?:\"[^\"]*\"|[^\\s,;\"]+)", "");
    }

    private String command(String options, String comment) {
        return Pveum.LOCALE
                + PveumAdvice.modifyToken(token, options + "--comment " + PveumAdvice.quote(comment.strip()));
    }
}
