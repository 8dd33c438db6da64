package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Reasons;
import holdfast.cli.access.AclPath;
import holdfast.cli.access.PrivilegeName;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.FormatOption;
import holdfast.model.access.Principal;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.token.ApiCall;
import holdfast.operation.token.Diagnosis;
import holdfast.operation.token.TokenException;
import holdfast.operation.token.TokenOperator;
import holdfast.remote.node.Secret;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Diagnoses why a token does not work. */
@Command(
        name = "diagnose",
        sortOptions = false,
        description = {
            "Diagnose why a token does not work.",
            "Checks the API, services, token, authentication, authorization, path, privilege separation, clock and certificate, in that order. Shows the result, evidence and next action for each step. Changes nothing."
        },
        exitCodeList = {
            "0:no problem found",
            "1:a problem was found",
            "2:usage, inventory or policy error; no node was contacted",
            "3:the result of a step is unknown"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast token diagnose 'ci@pve!deploy' -l prod",
            "  holdfast token diagnose 'ci@pve!deploy' -l prod --privilege VM.PowerMgmt --path /vms/100 \\",
            "    --secret-from deploy.secret",
            "  holdfast token diagnose 'ci@pve!deploy' --from-here --url https://pve.example.com:8006 --ca-file pve-root-ca.pem"
        })
final class TokenDiagnoseCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "USER@REALM!NAME",
            description = "Token to diagnose",
            converter = TokenId.class)
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Principal token;

    @Option(
            names = "--privilege",
            paramLabel = "PRIVILEGE",
            description = "Privilege that the token should have, such as VM.PowerMgmt",
            converter = PrivilegeName.class,
            completionCandidates = PrivilegeName.class)
    @NotRepeated
    @Nullable
    private String privilege;

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "ACL path to check, such as /vms/100",
            converter = AclPath.class)
    @NotRepeated
    @Nullable
    private String path;

    @Option(
            names = "--secret-from",
            paramLabel = "FILE",
            description =
                    "Also make a real request with the secret in this file (- for standard input); the secret is not stored")
    @NotRepeated
    @Nullable
    private String secretFrom;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private TokenOptions options;

    private final Environment environment;
    private final Terminal terminal;

    TokenDiagnoseCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        if (privilege != null && path == null) {
            throw new UsageError("--privilege requires --path");
        }
        Diagnosis.Query query = new Diagnosis.Query(token, Optional.ofNullable(privilege), Optional.ofNullable(path));
        Optional<Secret> secret = Optional.ofNullable(secretFrom).map(TokenDiagnoseCommand::secret);
        Optional<ClientOptions.Endpoint> only = client.validate();
        if (only.isPresent()) {
            return diagnoseAddress(only.get(), secret);
        }
        return TokenContext.run(options, context -> {
            // The port comes from the policy, which is normally the same for all members.
            int port = context.fleet().hosts().get(0).policy().get(PolicyKeys.PVEPROXY_PORT);
            List<Probe<?>> probes = Diagnosis.probes(query, port);
            AccessPoll.OfCluster cluster = context.singleCluster(context.query(probes));
            Map<String, Reading<ApiCall.Status>> called =
                    secret.isPresent() ? called(context, cluster, secret.get(), port) : Map.of();
            Map<String, Diagnosis.MemberData> memberData = new LinkedHashMap<>();
            cluster.sources()
                    .forEach((node, source) -> memberData.put(
                            node, new Diagnosis.MemberData(source, Optional.ofNullable(called.get(node)))));
            List<Diagnosis.Step> steps = new ArrayList<>(
                    Diagnosis.of(query, cluster.access(), memberData, cluster.ownAddresses(), port, environment.now()));
            if (client.fromHere) {
                List<ClientOptions.Endpoint> members = cluster.assignments().stream()
                        .map(member -> new ClientOptions.Endpoint(
                                member.target().host(), member.policy().get(PolicyKeys.PVEPROXY_PORT)))
                        .toList();
                steps.addAll(client.diagnose(members, environment.clock(), nativeForm(cluster), secret));
            }
            if (format.json()) {
                context.screen().out().document(TokenReport.diagnosis(token, cluster, steps));
            } else {
                new TokenView(context.screen()).diagnosis(token, cluster, steps);
            }
            return exitCode(steps);
        });
    }

    private int diagnoseAddress(ClientOptions.Endpoint endpoint, Optional<Secret> secret) throws InterruptedException {
        if (path != null) {
            throw new UsageError("--path cannot be combined with --url, because permissions are read over SSH");
        }
        List<Diagnosis.Step> steps = client.diagnose(List.of(endpoint), environment.clock(), token, secret);
        if (format.json()) {
            terminal.out().document(TokenReport.diagnosis(token, endpoint.host(), steps));
        } else {
            new TokenView(terminal).diagnosis(token, endpoint.host(), steps);
        }
        return exitCode(steps);
    }

    private static int exitCode(List<Diagnosis.Step> steps) {
        return steps.stream().anyMatch(step -> step.state() == Diagnosis.State.WRONG)
                ? ExitCode.NEGATIVE
                : steps.stream().anyMatch(step -> step.state() == Diagnosis.State.UNKNOWN)
                        ? ExitCode.INCOMPLETE
                        : ExitCode.OK;
    }

    private Principal nativeForm(AccessPoll.OfCluster cluster) {
        return cluster.access()
                .map(access -> access.files().config().nativeForm(token))
                .orElse(token);
    }

    private Map<String, Reading<ApiCall.Status>> called(
            TokenContext context, AccessPoll.OfCluster cluster, Secret secret, int port) throws InterruptedException {
        try (TokenOperator operator = context.connect(cluster)) {
            return operator.call(nativeForm(cluster), secret, ApiCall.VERSION, port);
        } catch (TokenException e) {
            context.notices().accept(e.why());
            return Map.of();
        }
    }

    /** Reads the secret from a file or standard input. */
    static Secret secret(String from) {
        // Limit the read to what an id and a secret need, because the path may be a device.
        try (InputStream in = from.equals("-") ? InputStream.nullInputStream() : Files.newInputStream(Path.of(from))) {
            byte[] bytes = (from.equals("-") ? System.in : in).readNBytes(4096);
            String text = new String(bytes, java.nio.charset.StandardCharsets.UTF_8).strip();
            // Files often contain the complete id=secret.
            String secret = text.substring(text.lastIndexOf('=') + 1);
            if (!ApiCall.isSecret(secret)) {
                throw new UsageError(
                        "--secret-from: %s does not contain a valid token secret (a UUID)".formatted(from));
            }
            return Secret.of(secret.toCharArray());
        } catch (IOException e) {
            throw new UsageError("--secret-from: cannot read %s: %s".formatted(from, Reasons.of(e)));
        }
    }
}
