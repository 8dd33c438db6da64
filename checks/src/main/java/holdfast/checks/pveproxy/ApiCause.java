package holdfast.checks.pveproxy;

import holdfast.base.text.Shell;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Why pveproxy or pvedaemon would fail again if it were started. */
sealed interface ApiCause {

    Advice RESTART_SPICEPROXY = Advice.onNode(
                    "if spiceproxy, which reads the same file, has failed too, restart it",
                    "systemctl reset-failed spiceproxy; systemctl restart spiceproxy")
            .loading(Service.PVEPROXY.restart());

    String reason();

    /** Returns the steps before the restart. */
    List<CharSequence> repair();

    /** Returns the cause that the service's last error shows, unless it may have been removed since. */
    static Optional<ApiCause> ofError(ApiDiagnosis diagnosis) {
        if (diagnosis.isErrorOutdated()) {
            return Optional.empty();
        }
        if (diagnosis.lastError().matches("unable to open log file '/var/log/pveproxy/.*")) {
            return UnwritableLog.of(diagnosis.lastError());
        }
        return InvalidSetting.of(diagnosis).or(() -> DamagedModule.of(diagnosis.lastError()));
    }

    record MissingAddress(String address, String place) implements ApiCause {
        @Override
        public String reason() {
            return "LISTEN_IP in %s is %s, but the node does not have that address".formatted(place, address);
        }

        @Override
        public List<CharSequence> repair() {
            return List.of(
                    "show the node's addresses: ip -brief address",
                    "in %s, set LISTEN_IP to one of them, or remove the setting to listen on all addresses"
                            .formatted(place),
                    RESTART_SPICEPROXY);
        }
    }

    /** @param valid what the setting must be */
    record InvalidSetting(String place, String valid) implements ApiCause {

        /** The settings that can cause an error (pve-http-server, Utils.pm; Net::IP; AnyEvent::TLS). */
        private record Rejection(String error, String names, String valid) {}

        private static final List<Rejection> REJECTIONS = List.of(
                new Rejection(
                        "start failed - (?:Invalid (?:chars in IP|IP|prefix|quad|address)|Begin address|Cannot determine IP).*",
                        "ALLOW_FROM DENY_FROM PROXY_REAL_IP_ALLOW_FROM",
                        "a list has commas but no spaces, and a network begins with its first address, as in 192.0.2.0/24"),
                new Rejection("start failed - unknown policy .*", "POLICY", "POLICY must be allow or deny"),
                new Rejection(
                        "start failed - unknown value .* use 0 or 1",
                        "HONOR_CIPHER_ORDER COMPRESSION DISABLE_TLS_1_2 DISABLE_TLS_1_3",
                        "the value must be 0 or 1"),
                new Rejection(
                        "start failed - unable to create socket - Name or service not known",
                        "LISTEN_IP",
                        "LISTEN_IP must be one IP address, without a prefix length or port"),
                new Rejection(
                        "'.*' was not accepted as a valid cipher.*",
                        "CIPHERS",
                        "CIPHERS must list OpenSSL's names of cipher suites for TLS 1.2"),
                new Rejection(
                        "/\\S+: failed to .* DH parameter.*",
                        "DHPARAMS",
                        "DHPARAMS must name a PEM file that the user www-data can read"));

        static Optional<ApiCause> of(ApiDiagnosis diagnosis) {
            return REJECTIONS.stream()
                    .filter(rejection -> diagnosis.lastError().matches(rejection.error()))
                    .findFirst()
                    .flatMap(rejection -> diagnosis
                            .linesOf(List.of(rejection.names().split(" ")))
                            .map(place -> new InvalidSetting(place, rejection.valid())));
        }

        @Override
        public String reason() {
            return "pveproxy rejects a value in " + place;
        }

        @Override
        public List<CharSequence> repair() {
            return List.of("correct %s; %s".formatted(place, valid), RESTART_SPICEPROXY);
        }
    }

    /** @param files the modules in the error: the damaged one, and possibly the one that loads it */
    record DamagedModule(List<String> files) implements ApiCause {

        /** The errors with which Perl names the file that it cannot compile or find. */
        private static final Pattern ERROR = Pattern.compile(
                "syntax error|Can't (?:find string|locate)|Global symbol|(?:Missing|Unmatched) right|\\S+ did not return a true");

        private static final Pattern MODULE =
                Pattern.compile("(?:/usr/share/perl5/|(?<!\\S)(?=PVE/))([\\w/]+\\.pm)\\b");

        static Optional<ApiCause> of(String error) {
            List<String> files = MODULE.matcher(error)
                    .results()
                    .map(DamagedModule::path)
                    .distinct()
                    .toList();
            return ERROR.matcher(error).lookingAt() && !files.isEmpty()
                    ? Optional.of(new DamagedModule(files))
                    : Optional.empty();
        }

        private static String path(MatchResult module) {
            return "/usr/share/perl5/" + module.group(1);
        }

        @Override
        public String reason() {
            return "the service cannot start while the module %s is damaged or missing".formatted(files.getFirst());
        }

        @Override
        public List<CharSequence> repair() {
            String words = files.stream().map(Shell::word).collect(Collectors.joining(" "));
            return List.of(Advice.onNode(
                    "restore the module, which an add-on may have edited",
                    "apt install --reinstall $(dpkg -S %s | cut -d: -f1)".formatted(words)));
        }
    }

    record UnwritableLog() implements ApiCause {

        static Optional<ApiCause> of(String error) {
            boolean isOfPermissions =
                    error.endsWith("Permission denied") || error.endsWith("No such file or directory");
            return isOfPermissions ? Optional.of(new UnwritableLog()) : Optional.empty();
        }

        @Override
        public String reason() {
            return "pveproxy's workers exit because they cannot write their log";
        }

        @Override
        public List<CharSequence> repair() {
            return List.of(Advice.onNode(
                    "let pveproxy's user write the log",
                    "install -d -m 700 /var/log/pveproxy && chown -R www-data:www-data /var/log/pveproxy"));
        }
    }
}
