package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class ConsistencyTest {

    @Test
    void membersWithDifferentFilesAreReported() {
        FakeSource one = compliant().member(1, 3).source();
        FakeSource two = compliant().member(2, 3).source();
        FakeSource three =
                compliant().and("user:eve@pve:1:0::::::\n").member(3, 3).source();
        bench(new Consistency(), one, two, three)
                .failsAs(Severity.HIGH, "pve3 has a different user.cfg than pve1, pve2")
                .showing("pve3: datacenter.cfg absent, domains.cfg absent, user.cfg ");
        bench(new Consistency(), one, two)
                .passesThoughUnread("2 members have the same user.cfg, domains.cfg and datacenter.cfg");
        bench(new IdleUsers(), one, two, three)
                .passesThoughUnread("pve3 has a different user.cfg: see access.consistency");
        bench(new IdleUsers(), three, one.copy().unavailable("access.files", "the node did not respond"))
                .fails("eve@pve")
                .showing("pve2 could not be queried (the node did not respond)");
    }

    @Test
    void oneQuorateMemberIsSufficient() {
        FakeSource one = compliant().member(1, 2).source();
        FakeSource unreachable =
                compliant().member(2, 2).source().unavailable("access.files", "the node did not respond");
        bench(new IdleUsers(), one, unreachable)
                .passesThoughUnread(
                        "pve2 could not be queried (the node did not respond), but all quorate members share /etc/pve");
        bench(new Consistency(), one, unreachable)
                .isUnknown("the other members have the same files, but pve2 could not be queried");
        bench(new IdleUsers(), unreachable)
                .isUnknown("the access files could not be read on any member: pve1: the node did not respond");
    }
}
