package holdfast.cli.init;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.checks.firewall.OwnerServices;
import holdfast.checks.firewall.OwnerServices.ApiClient;
import holdfast.checks.firewall.OwnerServices.Service;
import holdfast.checks.firewall.OwnerServices.Source;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prompts once for the services and API clients of one cluster that the firewall would block. No option approves them. */
record ServiceQuestions(Survey cluster, PolicyDraft draft, Prompts prompts) {

    private static final int MAX_CLIENTS = 20;

    private static final int HTTPS = 443;

    /** A line of the list, and the entry that keeps it. */
    private record Offer(String text, String protocol, int port, List<Cidr> from, boolean isPublic) {
        Offer(String text, String protocol, int port, List<Cidr> from) {
            this(text, protocol, port, from, false);
        }
    }

    private record OnHost(String host, Service service) {}

    void ask() {
        List<OnHost> services = new ArrayList<>();
        List<ApiClient> uses = new ArrayList<>();
        for (Survey.Node node : cluster.nodes()) {
            Host host = node.place().host();
            OwnerServices.Closed closed = node.clients().closedBy().apply(draft.effective(host));
            known(host, "listening services", closed.services())
                    .forEach(service -> services.add(new OnHost(host.name(), service)));
            uses.addAll(known(host, "recent API clients", closed.api()));
        }
        services.sort(Comparator.comparingInt(one -> one.service().port()));
        uses.sort(Comparator.comparing(ApiClient::day).reversed());
        Collection<List<ApiClient>> clients = grouped(uses, ApiClient::address);
        List<Offer> offers = Stream.concat(
                        clients.stream().limit(MAX_CLIENTS).map(ServiceQuestions::client),
                        grouped(services, one -> one.service().name()).stream().map(this::service))
                .toList();
        if (offers.isEmpty()) {
            return;
        }
        prompts.terminal().out().blankLine();
        println("After holdfast fix, the firewall of %s blocks these, unless you keep them:".formatted(cluster.name()));
        for (int i = 0; i < offers.size(); i++) {
            println("  %d  %s".formatted(i + 1, offers.get(i).text()));
        }
        if (clients.size() > MAX_CLIENTS) {
            println("Not listed: %s in /var/log/pveproxy/access.log."
                    .formatted(Plural.count(clients.size() - MAX_CLIENTS, "older API client")));
        }
        println(
                "A number keeps only the listed sources. To name others, type for example: 1=192.0.2.0/24,198.51.100.7");
        println("For a service that is meant for the entire internet, type for example: 1=public");
        List<Offer> kept =
                prompts.value("Numbers to keep, 'all' or 'none'", Prompts.NONE, answer -> chosen(offers, answer));
        List<Offer> limited = kept.stream().filter(offer -> !offer.isPublic()).toList();
        draft.approve(
                cluster,
                PolicyKeys.FIREWALL_PRIVATE_SERVICES,
                grouped(limited, offer -> List.of(offer.protocol(), offer.port())).stream()
                        .map(ServiceQuestions::entry)
                        .toList(),
                Map.of());
        List<Integer> publicPorts =
                kept.stream().filter(Offer::isPublic).map(Offer::port).toList();
        draft.approve(cluster, PolicyKeys.FIREWALL_PUBLIC_PORTS, publicPorts, Map.of());
        if (!publicPorts.isEmpty()) {
            println(
                    "holdfast never opens a port to every address itself. holdfast fix prints the rule that you must add before it enables the firewall.");
        }
    }

    private static Offer client(List<ApiClient> uses) {
        ApiClient last = uses.getFirst();
        return new Offer(
                "API and web interface from %s (%s, last on %s)"
                        .formatted(
                                last.address().shortest(),
                                Plural.list(
                                        uses.stream()
                                                .map(ApiClient::user)
                                                .distinct()
                                                .toList(),
                                        3),
                                last.day()),
                "tcp",
                OwnerServices.API,
                List.of(last.address()));
    }

    private Offer service(List<OnHost> same) {
        Service service = same.getFirst().service();
        List<String> hosts = same.stream().map(OnHost::host).distinct().toList();
        List<Source> all =
                same.stream().flatMap(one -> one.service().from().stream()).toList();
        List<Cidr> from =
                Cidr.widest(all.stream().map(Source::network).distinct().toList());
        List<Source> shown = grouped(all, Source::network).stream()
                .map(List::getFirst)
                .filter(source -> from.contains(source.network()))
                .toList();
        String sources = grouped(shown, Source::why).stream()
                .map(group -> group.stream()
                        .map(source -> source.network().shortest())
                        .collect(Collectors.joining(
                                ", ", "", " (" + group.getFirst().why() + ")")))
                .collect(Collectors.joining(", "));
        // A number must not approve more sources than a person can review.
        boolean isListed = !from.isEmpty() && from.size() <= MAX_CLIENTS;
        return new Offer(
                service.name()
                        + (hosts.size() < cluster.nodes().size() ? " on " + Plural.list(hosts, 3) : "")
                        + (isListed ? " from " + sources : " from clients that you must name")
                        + (service.protocol().equals("tcp") && service.port() == HTTPS
                                ? "; may be a reverse proxy for the web interface"
                                : ""),
                service.protocol(),
                service.port(),
                isListed ? from : List.of());
    }

    private static List<Offer> chosen(List<Offer> offers, String answer) {
        if (answer.matches("(?i)none|no?")) {
            return List.of();
        }
        Map<Integer, Offer> chosen = new TreeMap<>();
        // A comma before an address continues a list of sources.
        for (String word : answer.replaceAll("\\s*=\\s*", "=").split("[\\s,]++(?!\\w*[.:])", -1)) {
            String[] parts = word.split("=", 2);
            if (word.equalsIgnoreCase("all")) {
                IntStream.range(0, offers.size()).forEach(i -> chosen.putIfAbsent(i + 1, offers.get(i)));
            } else if (!parts[0].matches("[1-9]\\d{0,4}") || Integer.parseInt(parts[0]) > offers.size()) {
                throw new UsageError(
                        "'%s' is not in the list; type the numbers of its lines, 'all' or 'none'".formatted(parts[0]));
            } else {
                int number = Integer.parseInt(parts[0]);
                Offer offer = offers.get(number - 1);
                chosen.put(number, parts.length == 1 ? offer : withSources(offer, parts[1]));
            }
        }
        chosen.forEach((number, offer) -> {
            if (offer.from().isEmpty() && !offer.isPublic()) {
                throw new UsageError(
                        "line %1$d lists no source; repeat your answer, and add its clients as in %1$d=192.0.2.0/24"
                                .formatted(number));
            }
        });
        return List.copyOf(chosen.values());
    }

    private static Offer withSources(Offer offer, String sources) {
        if (!sources.equalsIgnoreCase("public")) {
            return new Offer(offer.text(), offer.protocol(), offer.port(), Answers.sources(sources));
        }
        if (offer.port() == OwnerServices.API) {
            throw new UsageError("the API must not be public; name the networks of its clients");
        }
        return new Offer(offer.text(), offer.protocol(), offer.port(), List.of(), /* isPublic= */ true);
    }

    private static Map<String, Object> entry(List<Offer> same) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("protocol", same.getFirst().protocol());
        entry.put("ports", List.of(same.getFirst().port()));
        entry.put(
                "from",
                same.stream()
                        .flatMap(offer -> offer.from().stream())
                        .map(Cidr::shortest)
                        .distinct()
                        .toList());
        return entry;
    }

    private static <T> Collection<List<T>> grouped(List<T> items, Function<T, Object> key) {
        return items.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private <T> List<T> known(Host host, String what, Reading<List<T>> reading) {
        if (reading instanceof Reading.Unknown<?>(var why)) {
            println("The %s of %s could not be read: %s".formatted(what, host.name(), why));
        }
        return reading.orElse(List.of());
    }

    private void println(String line) {
        prompts.terminal().out().line(line);
    }
}
