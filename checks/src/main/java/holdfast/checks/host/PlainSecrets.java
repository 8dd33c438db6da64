package holdfast.checks.host;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.time.Duration;
import java.util.List;

/** Checks that no secret of a live API token is in a script, snippet, cron job, shell history or log of the node. */
@CheckInfo(
        id = "host.plain-secrets",
        since = 2,
        title = "No token secret is in a script, shell history or log",
        problem = "The secret of a live API token is in a script, shell history or log",
        severity = Severity.HIGH,
        tags = {"tokens"},
        references = {"Proxmox VE Administration Guide, User Management, API Tokens"})
public final class PlainSecrets implements Check.OfNode<PlainSecrets.Facts> {

    /**
     * The result of a search.
     *
     * @param tokens the number of live tokens
     * @param partial the files, or the journal, of which only the newest part was searched
     */
    record Facts(int tokens, List<Leak> leaks, List<String> partial) {}

    record Leak(String token, String path) {}

    private static final Probe<Facts> PROBE = Probe.recalling(
            Probe.command(
                            "host.plain-secrets",
                            Perl.command(PerlScript.beside(PlainSecrets.class, "plain-secrets.pl")),
                            Duration.ofSeconds(60),
                            output -> parse(output.stdout()))
                    .withSources(
                            "Files that may contain a secret of `/etc/pve/priv/token.cfg`, such as crontabs and those"
                                    + " in `/usr/local`"),
            new CacheMode.Daily(output -> parse(output).leaks().isEmpty()).reusedByFix());

    private static Facts parse(String output) {
        Sections sections = Sections.parse(output).finished();
        return new Facts(
                Integer.parseUnsignedInt(sections.text("tokens").orThrow()),
                RowFormat.tabs(Leak.class)
                        .all(sections.text("found").orThrow(), "unrecognized line in the list of files"),
                sections.text("partial").orThrow().lines().toList());
    }

    private static String extent(Facts facts) {
        return facts.partial().isEmpty()
                ? ""
                : ", but only the newest part of %s was searched".formatted(Plural.list(facts.partial(), 3));
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public boolean failsOnCachedOutput() {
        return false;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Faults faults = new Faults();
        facts.leaks()
                .forEach(leak -> faults.add(
                        FaultId.of("secret", leak.token(), leak.path()),
                        "the secret of %s is in %s".formatted(leak.token(), leak.path()),
                        Advice.holdfast(
                                "create a new secret in a file that only its client can read, switch the client, and repeat the command to revoke the old one",
                                "token rotate %s --secret-file FILE".formatted(Shell.quote(leak.token())))));
        return faults.failure("no secret of a live token in these files")
                .orElseGet(() -> facts.tokens() == 0
                        ? Verdict.nothingToExamine("there are no live API tokens")
                        : Verdict.pass(
                                        "no secret of %s was found%s",
                                        Plural.count(facts.tokens(), "live token"), extent(facts))
                                .evidence(
                                        "none of the searched files contains a current secret",
                                        "/etc/pve/priv/token.cfg; holdfast token leaks"));
    }
}
