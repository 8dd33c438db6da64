package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.cluster.LoginCauses.Cause;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.SshdService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the members whose logins work, but not the consoles or shells that the web interface opens through them. */
final class ConsoleFaults {

    /** One cause, which usually affects several pairs of members. */
    record Fault(FaultId id, String description, Advice repair) {}

    private static final String CONSOLES = "VM consoles fail between members, because ";
    private static final String SHELLS = "shells and container consoles fail between members, because ";

    private ConsoleFaults() {}

    static List<Fault> find(List<MemberLogins> members, LoginCauses causes) {
        Map<List<Object>, Fault> faults = new LinkedHashMap<>();
        for (MemberLogins member : members) {
            for (Fault fault : of(member, causes)) {
                faults.putIfAbsent(List.of(fault.id(), fault.repair()), fault);
            }
        }
        return List.copyOf(faults.values());
    }

    private static List<Fault> of(MemberLogins member, LoginCauses causes) {
        List<Fault> faults = new ArrayList<>();
        for (MemberLogins.Login login : member.logins()) {
            if (login.losesTicket()) {
                for (Cause cause : lostTicket(login, causes)) {
                    FaultId id = FaultId.of(MemberLogins.CONSOLE_FAULT, login.to(), "ticket");
                    faults.add(new Fault(id, CONSOLES + cause.description(), cause.repair()));
                }
            }
        }
        FaultId terminal = FaultId.of(MemberLogins.CONSOLE_FAULT, member.name(), "terminal");
        for (String peer : member.settings().server().keySet()) {
            causes.ofRefusedTerminal(peer, member.name())
                    .ifPresent(cause -> faults.add(new Fault(terminal, SHELLS + cause.description(), cause.repair())));
        }
        if (member.isTerminalDeniedToKey()) {
            String name = Clean.line(member.name(), TextSize.NAME);
            faults.add(new Fault(
                    FaultId.of(MemberLogins.CONSOLE_FAULT, member.name(), "key-option"),
                    SHELLS + "the key of root on %s has the option no-pty or restrict".formatted(name),
                    Advice.of("in /etc/pve/priv/authorized_keys, remove that option from the key of root on " + name)));
        }
        return faults;
    }

    /** The settings of a member outside the scan are not known. */
    private static List<Cause> lostTicket(MemberLogins.Login login, LoginCauses causes) {
        List<Cause> found = causes.ofLostTicket(login.from(), login.to());
        if (!found.isEmpty()) {
            return found;
        }
        String from = Clean.line(login.from(), TextSize.NAME);
        String to = Clean.line(login.to(), TextSize.NAME);
        return List.of(new Cause(
                "the variable %s does not reach %s".formatted(MemberLogins.TICKET_VARIABLE, to),
                SshdService.testAndRestart(
                        "make sure that /etc/ssh/ssh_config on %s has 'SendEnv LC_*', and that /etc/ssh/sshd_config on %s has 'AcceptEnv LC_*'; then restart sshd on %s"
                                .formatted(from, to, to))));
    }
}
