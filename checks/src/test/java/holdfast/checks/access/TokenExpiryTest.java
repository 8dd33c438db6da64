package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.in;
import static holdfast.checks.access.AccessFixture.ofCi;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TokenExpiryTest {

    @Test
    void tokenWithoutExpiryIsReported() {
        ofCi(new TokenExpiry(), "token:ci@pve!run:0:1::\n")
                .failsAs(Severity.MEDIUM, "API tokens with no expiry date, or one more than 365 days away: ci@pve!run")
                .advising("pveum user token modify 'ci@pve' 'run' --expire \"$(date -d '+365 days' +%s)\"");
    }

    @Test
    void expiryOnLastAllowedDayPasses() {
        ofCi(new TokenExpiry(), "token:ci@pve!run:%d:1::\n".formatted(in(365))).passes();
        ofCi(new TokenExpiry(), "token:ci@pve!run:%d:1::\n".formatted(in(366))).fails("ci@pve!run (2027-11-23)");
        ofCi(new TokenExpiry(), "token:ci@pve!run:%d:1::\n".formatted(in(91)))
                .under("access: { token_max_days: 90 }")
                .fails("more than 90 days away");
    }

    @Test
    void expiryAfterYear9999IsLabeled() {
        ofCi(new TokenExpiry(), "token:ci@pve!run:99999999999999999:1::\n").fails("a date after the year 9999");
    }

    @Test
    void longTokenListIsAbbreviated() {
        StringBuilder tokens = new StringBuilder();
        IntStream.range(10, 40).forEach(i -> tokens.append("token:ci@pve!t%d:0:1::\n".formatted(i)));
        ofCi(new TokenExpiry(), tokens.toString())
                .fails("ci@pve!t10, ci@pve!t11, ci@pve!t12")
                .fails("ci@pve!t19 and 20 more")
                .showing("ci@pve!t39")
                .advising("and 18 more similar steps");
    }

    @Test
    void nameWithControlCharactersIsEscapedAndQuoted() {
        bench(
                        new TokenExpiry(),
                        with("user:e\u001b[2J'$(id)@pve:1:0::::::\ntoken:e\u001b[2J'$(id)@pve!run:0:1::\n")
                                .source())
                .fails("e\\x1b[2J'$(id)@pve!run")
                .advising("pveum user token modify 'e\\x1b[2J'\\''$(id)@pve' 'run'");
    }

    @Test
    void fingerprintDependsOnTokenAndExpiryOnly() {
        String users = "user:ci@pve:1:0::::::\n";
        String token = "token:ci@pve!run:%d:1::\n";
        ofCi(new TokenExpiry(), token.formatted(in(400)))
                .fails("ci@pve!run")
                .isTheSameAfter(AccessFixture.with("\n" + users + token.formatted(in(400)))
                        .source())
                .differsAfter(
                        AccessFixture.with(users + token.formatted(in(401))).source())
                .differsAfter(
                        AccessFixture.with(users + token.replace("run", "other").formatted(in(400)))
                                .source());
    }
}
