package holdfast.operation.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.TokenCalls;
import holdfast.model.access.TokenNote;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Token;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RotationTest {

    private static final LocalDate MONDAY = LocalDate.of(2026, 11, 16);

    private static UserConfig config(String... lines) {
        return UserConfig.parse(String.join("\n", lines), Privileges.PVE_8);
    }

    private static Token token(UserConfig config, String id) {
        return config.token(id).orElseThrow();
    }

    @Test
    void successorTakesNextFreeNumber() {
        UserConfig config =
                config("user:ci@pve:1:0::::::", "token:ci@pve!deploy:0:1::", "token:ci@pve!deploy-r2:0:1::");
        assertThat(Rotation.successor(config, token(config, "ci@pve!deploy")).id())
                .isEqualTo("ci@pve!deploy-r3");
        assertThat(Rotation.successor(config, token(config, "ci@pve!deploy-r2")).id())
                .isEqualTo("ci@pve!deploy-r3");
    }

    @Test
    void rotationInProgressIsFoundBySuccessorComment() {
        UserConfig config = config(
                "user:ci@pve:1:0::::::",
                "token:ci@pve!deploy:0:1:owner=ops purpose=deploy created=2026-01-01:",
                "token:ci@pve!deploy-r2:0:1:owner=ops rotated=2026-11-01 replaces=deploy:");
        Token old = token(config, "ci@pve!deploy");
        assertThat(Rotation.pendingSuccessor(config, old)).hasValue(token(config, "ci@pve!deploy-r2"));
        TokenNote note = Rotation.note(old, Optional.empty(), Optional.empty(), MONDAY);
        assertThat(note.comment())
                .isEqualTo("owner=ops purpose=deploy created=2026-01-01 rotated=2026-11-16 replaces=deploy");
        assertThat(Rotation.finished(note).comment())
                .isEqualTo("owner=ops purpose=deploy created=2026-01-01 rotated=2026-11-16");
    }

    @Test
    void freeTextCommentBecomesPurpose() {
        UserConfig config = config("user:ci@pve:1:0::::::", "token:ci@pve!x1:0:1:for the nightly build:");
        assertThat(Rotation.note(token(config, "ci@pve!x1"), Optional.of("ops"), Optional.empty(), MONDAY)
                        .comment())
                .isEqualTo("owner=ops purpose=\"for the nightly build\" rotated=2026-11-16 replaces=x1");
    }

    private static final Instant NOON = Instant.parse("2026-11-16T12:00:00Z");
    private static final String POLL = "GET /api*/json/cluster/resources";
    private static final String VERIFY = "GET /api*/json/version";

    /** Returns calls of one kind: their count, and the first and last call in minutes before noon. */
    private static TokenCalls.RequestSeries calls(
            String token, String address, String request, int times, long first, long last, long longest) {
        return new TokenCalls.RequestSeries(
                "ci@pve!" + token,
                address,
                request,
                times,
                NOON.minus(Duration.ofMinutes(first)),
                NOON.minus(Duration.ofMinutes(last)),
                Duration.ofMinutes(longest));
    }

    private static Rotation.Readiness readiness(TokenCalls.RequestSeries... calls) {
        return readiness(new TokenCalls(List.of(calls), false, NOON));
    }

    private static Rotation.Readiness readiness(TokenCalls calls) {
        UserConfig config = config("user:ci@pve:1:0::::::", "token:ci@pve!old:0:1::", "token:ci@pve!new:0:1::");
        return Rotation.readiness(
                calls, token(config, "ci@pve!old"), token(config, "ci@pve!new"), Set.of("192.0.2.11"));
    }

    @Test
    void oldTokenIsKeptUntilNewTokenIsUsed() {
        Rotation.Readiness unused = readiness(calls("old", "192.0.2.9", POLL, 500, 5000, 60, 10));
        assertThat(unused.ready()).isFalse();
        assertThat(unused.because()).contains("no use of ci@pve!new yet");
    }

    @Test
    void oldTokenIsRevocableAfterSeveralIdleIntervals() {
        TokenCalls.RequestSeries moved = calls("new", "192.0.2.9", POLL, 5, 25, 1, 5);
        assertThat(readiness(calls("old", "192.0.2.9", POLL, 500, 5000, 16, 5), moved)
                        .ready())
                .isTrue();
        Rotation.Readiness early = readiness(calls("old", "192.0.2.9", POLL, 500, 5000, 14, 5), moved);
        assertThat(early.ready()).isFalse();
        assertThat(early.because())
                .contains("at intervals of up to 300 s", "can be revoked after 2026-11-16T12:01:00Z");
    }

    /** One client polls every minute and has switched; the other runs hourly and has not. */
    @Test
    void clientsBehindOneAddressAreTrackedSeparately() {
        Rotation.Readiness readiness = readiness(
                calls("old", "192.0.2.9", POLL, 500, 5000, 45, 1),
                calls("old", "192.0.2.9", "POST /api*/json/nodes/pve*/vzdump", 40, 5000, 40, 60),
                calls("new", "192.0.2.9", POLL, 45, 44, 1, 1));
        assertThat(readiness.ready()).isFalse();
        assertThat(readiness.because()).contains("POST /api*/json/nodes/pve*/vzdump");
    }

    /** Counting from the new token's first use instead of the old token's last use would add days of waiting. */
    @Test
    void clientThatSwitchedLateDoesNotDelayRevocation() {
        assertThat(readiness(
                                calls("old", "192.0.2.9", POLL, 500, 5000, 600, 5),
                                calls("old", "192.0.2.8", POLL, 500, 5000, 100, 5),
                                calls("new", "192.0.2.9", POLL, 500, 599, 1, 5),
                                calls("new", "192.0.2.8", POLL, 500, 99, 1, 5))
                        .ready())
                .isTrue();
    }

    @Test
    void everyAddressOfOldTokenMustUseNewToken() {
        TokenCalls.RequestSeries hourly = calls("old", "192.0.2.7", POLL, 100, 6000, 600, 60);
        TokenCalls.RequestSeries moved = calls("new", "192.0.2.9", POLL, 5, 30, 10, 5);
        assertThat(readiness(hourly, moved).because())
                .contains("but not yet from 192.0.2.7, where ci@pve!old was used");
        assertThat(readiness(hourly, moved, calls("new", "192.0.2.7", POLL, 1, 5, 5, 0))
                        .ready())
                .isTrue();
    }

    @Test
    void singleCallDelaysRevocationEvenIfNewTokenRepeatsIt() {
        TokenCalls.RequestSeries once = calls("old", "192.0.2.9", "POST /api*/json/pools", 1, 60, 60, 0);
        assertThat(readiness(once, calls("new", "192.0.2.9", POLL, 5, 30, 10, 5))
                        .because())
                .contains("seen only once");
        // Two clients behind one address may each make this call once a week.
        assertThat(readiness(once, calls("new", "192.0.2.9", "POST /api*/json/pools", 1, 30, 30, 0))
                        .ready())
                .isFalse();
    }

    /** A short report that runs every Sunday looks like this for the rest of the week. */
    @Test
    void burstOfCallsDoesNotDefineInterval() {
        TokenCalls.RequestSeries moved = calls("new", "192.0.2.9", POLL, 500, 5000, 1, 5);
        Rotation.Readiness readiness = readiness(
                calls("old", "192.0.2.9", "GET /api*/json/nodes", 30, 4 * 24 * 60 + 1, 4 * 24 * 60, 0), moved);
        assertThat(readiness.ready()).isFalse();
        assertThat(readiness.because()).contains("seen on only one day", "can be revoked after 2026-11-20T12:00:00Z");
    }

    @Test
    void jobOnNodeIsTreatedLikeAnyOtherClient() {
        TokenCalls.RequestSeries nightly = calls("old", "192.0.2.11", "POST /api*/json/pools", 5, 6000, 600, 1440);
        assertThat(readiness(nightly, calls("new", "192.0.2.9", POLL, 5, 30, 10, 5))
                        .ready())
                .isFalse();
        assertThat(readiness(
                                calls("old", "192.0.2.11", POLL, 500, 5000, 60, 5),
                                calls("new", "192.0.2.11", POLL, 10, 55, 5, 5))
                        .ready())
                .isTrue();
    }

    @Test
    void truncatedLogPreventsRevocation() {
        Rotation.Readiness readiness =
                readiness(new TokenCalls(List.of(calls("new", "192.0.2.9", POLL, 5, 30, 10, 5)), true, NOON));
        assertThat(readiness.ready()).isFalse();
        assertThat(readiness.because()).contains("cannot determine whether ci@pve!old is still in use");
    }

    @Test
    void verificationCallsDoNotCountAsUse() {
        for (String own : List.of("127.0.0.1", "::1", "192.0.2.11")) {
            assertThat(readiness(calls("new", own, VERIFY, 2, 30, 10, 5)).ready())
                    .as(own)
                    .isFalse();
        }
    }

    /** The old token's verification calls also came from the node, but before the new token was first used. */
    @Test
    void localClientStillUsingOldTokenPreventsRevocation() {
        TokenCalls.RequestSeries moved = calls("new", "192.0.2.9", POLL, 5, 30, 10, 5);
        assertThat(readiness(calls("old", "127.0.0.1", VERIFY, 1, 60, 60, 0), moved)
                        .ready())
                .isTrue();
        assertThat(readiness(calls("old", "127.0.0.1", POLL, 50, 60, 5, 5), moved)
                        .ready())
                .isFalse();
    }

    @Test
    void staleReplacesCommentDoesNotStartRotation() {
        UserConfig config = config(
                "user:ci@pve:1:0::::::",
                "token:ci@pve!deploy:0:1:created=2026-11-10:",
                "token:ci@pve!deploy-r2:0:1:rotated=2026-11-01 replaces=deploy:");
        assertThat(Rotation.pendingSuccessor(config, token(config, "ci@pve!deploy")))
                .isEmpty();
    }

    @Test
    void successorInheritsGrantsThatUserLacks() {
        Permissions permissions = new Permissions(
                config("user:ci@pve:1:0::::::", "token:ci@pve!deploy:0:1::", "acl:1:/vms:ci@pve!deploy:PVEVMAdmin:"));
        Principal next = Principal.token("ci@pve!deploy-r2");
        List<UserConfig.Grant> grants = List.of(TokenRequest.grant("/vms", next, "PVEVMAdmin", true));
        assertThat(new TokenRequest(next, 0, true, TokenNote.of("replaces=deploy"), grants)
                        .objections(permissions, 1000))
                .isEmpty();
        assertThat(new TokenRequest(next, 0, true, TokenNote.of("owner=ops"), grants).objections(permissions, 1000))
                .hasSize(1);
    }

    @Test
    void invalidTokenRequestsAreRejected() {
        Permissions permissions = new Permissions(config("user:ci@pve:1:0::::::", "acl:1:/:ci@pve:PVEAuditor:"));
        Principal token = Principal.token("ci@pve!t1");
        TokenRequest auditor = new TokenRequest(
                token, 0, true, TokenNote.of("owner=a"), List.of(TokenRequest.grant("/", token, "PVEAuditor", true)));
        assertThat(auditor.objections(permissions, 1000)).isEmpty();
        TokenRequest more = new TokenRequest(
                token, 0, true, TokenNote.of("owner=a"), List.of(TokenRequest.grant("/", token, "PVEVMUser", true)));
        assertThat(more.objections(permissions, 1000))
                .singleElement()
                .asString()
                .contains("ci@pve lacks VM.Backup, VM.Config.CDROM, VM.Config.Cloudinit, VM.Console, VM.PowerMgmt on /")
                .contains("LC_ALL=C.UTF-8 pveum acl modify '/' --users 'ci@pve' --roles 'PVEVMUser'");
        TokenRequest past = new TokenRequest(token, 31536000, true, TokenNote.of(""), List.of());
        assertThat(past.objections(permissions, 1800000000L))
                .containsExactly("the expiry date 1971-01-01 is in the past");
        TokenRequest unknownUser = new TokenRequest(Principal.token("x@pve!t1"), 0, true, TokenNote.of(""), List.of());
        assertThat(unknownUser.objections(permissions, 1000))
                .singleElement()
                .asString()
                .startsWith("user x@pve does not exist");
    }

    @Test
    void forbiddenCallRequiresPrivilegeThatTokenLacks() {
        Permissions permissions = new Permissions(config(
                "user:ci@pve:1:0::::::",
                "token:ci@pve!none:0:1::",
                "token:ci@pve!audit:0:1::",
                "token:ci@pve!all:0:0::",
                "acl:1:/:ci@pve:Administrator:",
                "acl:1:/:ci@pve!audit:PVEAuditor:"));
        assertThat(ApiCall.forbidden(permissions, Principal.token("ci@pve!none"), "pve1")
                        .orElseThrow()
                        .path())
                .isEqualTo("/cluster/status");
        assertThat(ApiCall.forbidden(permissions, Principal.token("ci@pve!audit"), "pve1")
                        .orElseThrow()
                        .path())
                .isEqualTo("/nodes/pve1/syslog");
        assertThat(ApiCall.forbidden(permissions, Principal.token("ci@pve!all"), "pve1"))
                .isEmpty();
    }

    @Test
    void forwardedCallIsAttributedToClient() {
        TokenCalls.RequestSeries forwarded = calls("old", "192.0.2.11", POLL, 5, 30, 1, 5);
        TokenCalls.RequestSeries moved = calls("new", "203.0.113.10", POLL, 5, 25, 1, 5);
        assertThat(readiness(forwarded, calls("old", "203.0.113.10", POLL, 5, 30, 1, 5), moved)
                        .because())
                .contains("from 203.0.113.10 (forwarded by member 192.0.2.11)");
        assertThat(readiness(forwarded, moved).because())
                .contains("from member 192.0.2.11 or a client whose request it forwarded");
    }
}
