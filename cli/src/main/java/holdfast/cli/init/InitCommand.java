package holdfast.cli.init;

import holdfast.cli.console.Environment;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Trust;
import holdfast.remote.session.Controller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Creates a policy, settings and an approved baseline run, starting from cluster members or from an inventory. */
@Command(
        name = "init",
        sortOptions = false,
        description = "Set up a fleet from its hosts or an Ansible inventory: write a policy, and record a baseline.",
        exitCodeList = {
            "0:inventory, policy and baseline created (regardless of findings)",
            "2:usage error",
            "3:the cluster could not be read, or the first scan has unknown results"
        },
        footer = {
            "",
            "init writes policy.yml and holdfast.yml, so that later commands in that directory need no options. Without an existing inventory, it also writes fleet.yml and fleet.known_hosts. A team can share these files; your own settings go into holdfast.local.yml. In a terminal, it suggests policy values based on the nodes and prompts for anything not set by an option. It changes nothing on the nodes. Run it again to continue after an interruption, to add a cluster, to decide what is still open, or to add what the options name.",
            "",
            "Examples:",
            "  holdfast init root@pve1.example.com",
            "  holdfast init root@ams1.example.com root@ber1.example.com    # two clusters",
            "  holdfast init root@10.0.0.11 --proxy-jump anna@jump.example.com",
            "  holdfast init -i inventory/hosts.ini -l proxmox",
            "  holdfast init root@pve1.example.com -k    # a new installation with only a password",
            "  holdfast init root@pve1.example.com --approve-access --admin-user ops --trust --yes",
            "  holdfast init ops@192.0.2.11 -b -d fleet --admin-network 203.0.113.0/24 --break-glass ops --yes"
        })
public final class InitCommand implements Callable<Integer> {

    @Mixin
    private InitOptions options;

    private final Environment environment;

    InitCommand(Environment environment) {
        // All logins of this command share their passwords.
        this.environment = environment.with(new LoginPrompts());
        this.options = new InitOptions(this.environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Prompts prompts = Prompts.of(environment.terminal(), options.yes);
        options.validate(prompts);
        Project project = new Project(options.directory == null ? Path.of(".") : options.directory);
        boolean wantsNewTrustedProject = !Boolean.FALSE.equals(options.trust) && !Files.exists(project.settings());
        if (wantsNewTrustedProject && Controller.ifProxmox().isPresent()) {
            Trust.requireSafeUnderSudo(project.directory());
        }
        boolean grantsTrust = Boolean.TRUE.equals(options.trust);
        if (options.fingerprints.isGiven() && !grantsTrust && !project.isTrusted()) {
            throw new UsageError(
                    "--fingerprint stores the host keys only in the project, which is enough only if you trust the project; add --trust");
        }
        options.ssh.options.useHostKeys(() -> project.hostKeys(grantsTrust));
        return new InitWorkflow(new InitContext(options, project, prompts, environment)).run();
    }
}
