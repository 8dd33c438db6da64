package holdfast.output.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static holdfast.output.report.json.JsonOutput.line;
import static holdfast.output.report.json.JsonOutput.lines;
import static holdfast.output.report.json.JsonOutput.word;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import holdfast.audit.query.QuorumRun;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.Forecast;
import holdfast.model.quorum.Headroom;
import holdfast.model.quorum.IgnoredFault;
import holdfast.model.quorum.MaintenanceOrder;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.RunActivity;
import holdfast.output.report.json.JsonOutput;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Renders the output of {@code holdfast quorum} as {@code holdfast.quorum/1}. Fields may be added but are never
 * renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class QuorumReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.quorum/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/quorum-1.schema.json";

    private QuorumReport() {}

    private record Document(
            String schema,
            Instant askedAt,
            long durationMs,
            Question question,
            String decision,
            List<ClusterJson> clusters,
            List<String> standalone,
            List<Unplaced> unplaced,
            List<String> untold) {}

    private record Question(
            List<String> without,
            boolean allPresent,
            boolean plan,
            boolean guests,
            @JsonInclude(NON_EMPTY) List<String> ignoredFaults) {}

    private record Unplaced(String node, String error) {}

    private record ClusterJson(
            String name,
            Optional<String> id,
            String decision,
            List<String> reasons,
            List<String> next,
            List<String> notes,
            Optional<Votes> votes,
            Optional<Device> qdevice,
            List<MemberJson> members,
            Optional<ForecastJson> forecast,
            List<LossJson> losses,
            Optional<Order> plan,
            @JsonInclude(NON_EMPTY) List<ActivityJson> work,
            @JsonInclude(NON_ABSENT) Optional<HeadroomJson> headroom,
            @JsonInclude(NON_ABSENT) Optional<CephJson> ceph) {}

    private record ActivityJson(Optional<String> run, Optional<String> absent, String description) {}

    private record Votes(boolean quorate, int present, int expected, int configured, int needed, int margin) {}

    private record Device(
            int votes, String algorithm, String host, List<String> countedBy, List<String> notCountedBy) {}

    private record MemberJson(
            String name,
            Optional<String> node,
            Optional<Boolean> present,
            @JsonUnwrapped Record view) {}

    private record NoAnswer(
            String answer, @JsonInclude(NON_ABSENT) Optional<String> error) {}

    private record Answer(
            String answer,
            int votes,
            int expected,
            String ringId,
            OptionalInt links,
            Optional<Long> configVersion,
            Optional<String> filesError) {}

    private record ForecastJson(boolean quorate, int votes, int needed, String because, boolean oneByOne) {}

    private record LossJson(
            String name,
            boolean present,
            Optional<List<GuestJson>> guests,
            Optional<List<HaResource>> haResources,
            Optional<Boolean> fenced) {}

    private record GuestJson(int id, String type) {}

    private record HaResource(String id, String state) {}

    private record Order(boolean possible, List<StepJson> steps) {}

    private record StepJson(
            String name,
            boolean possible,
            boolean present,
            Optional<Integer> guests,
            Optional<List<HaResource>> haResources,
            boolean haMaster,
            ForecastJson forecast) {}

    private record HeadroomJson(
            String decision,
            List<String> guests,
            long neededBytes,
            long availableBytes,
            List<Stranded> stranded,
            List<String> reasons) {}

    private record Stranded(String guest, String lacks) {}

    private record CephJson(String decision, List<String> daemons, List<String> reasons) {}

    /** Renders the report, pretty-printed with a trailing newline. */
    public static String render(QuorumRun run) {
        var request = run.request();
        return JsonOutput.render(new Document(
                SCHEMA,
                run.queriedAt().truncatedTo(ChronoUnit.MILLIS),
                run.millis(),
                new Question(
                        lines(request.without()),
                        request.allPresent(),
                        request.plan(),
                        request.guests(),
                        request.ignoredFaults().stream().map(IgnoredFault::text).toList()),
                word(run.decision()),
                run.clusters().stream().map(QuorumReport::cluster).toList(),
                lines(run.standalone()),
                run.unplaced().stream()
                        .map(one -> new Unplaced(one.node(), line(one.why())))
                        .toList(),
                lines(run.unknown())));
    }

    private static ClusterJson cluster(QuorumRun.ClusterQuorum cluster) {
        QuorumDecision answer = cluster.answer();
        return new ClusterJson(
                name(cluster.cluster().name()),
                cluster.cluster().id(),
                word(cluster.decision()),
                lines(answer.reasons()),
                lines(answer.next()),
                lines(answer.notes()),
                answer.count().map(QuorumReport::votes),
                answer.device().map(QuorumReport::device),
                answer.members().stream().map(QuorumReport::member).toList(),
                answer.forecast().map(QuorumReport::forecast),
                answer.losses().stream().map(QuorumReport::loss).toList(),
                cluster.order().flatMap(QuorumReport::known).map(QuorumReport::order),
                cluster.cluster().state().work().activities().stream()
                        .map(QuorumReport::activity)
                        .toList(),
                cluster.headroom().map(QuorumReport::headroom),
                cluster.ceph()
                        .map(ceph ->
                                new CephJson(word(ceph.decision()), lines(ceph.daemons()), lines(ceph.reasons()))));
    }

    private static ActivityJson activity(RunActivity activity) {
        return new ActivityJson(
                activity.run(), activity.member().orElse(Optional.empty()), line(activity.description()));
    }

    private static Votes votes(QuorumDecision.Count count) {
        return new Votes(
                count.quorate(), count.present(), count.expected(), count.configured(), count.needed(), count.margin());
    }

    private static Device device(QuorumDecision.DeviceView view) {
        return new Device(
                view.votes(),
                name(view.algorithm()),
                Clean.line(view.host(), TextSize.VALUE),
                lines(view.counting()),
                lines(view.notCounting()));
    }

    private static HeadroomJson headroom(Headroom headroom) {
        List<Stranded> stranded = new ArrayList<>();
        headroom.stranded().forEach((guest, why) -> stranded.add(new Stranded(name(guest), line(why.summary()))));
        return new HeadroomJson(
                word(headroom.decision()),
                lines(headroom.guests()),
                headroom.needed(),
                headroom.available(),
                stranded,
                lines(headroom.reasons()));
    }

    private static MemberJson member(QuorumDecision.Member member) {
        Record view = switch (member.view()) {
            case QuorumDecision.View.NotQueried none -> new NoAnswer("not-asked", Optional.empty());
            case QuorumDecision.View.NoResponse none -> new NoAnswer("none", Optional.of(line(none.why())));
            case QuorumDecision.View.Reported reported ->
                new Answer(
                        reported.quorate() ? "quorate" : "not-quorate",
                        reported.present(),
                        reported.expected(),
                        name(reported.ringId()),
                        reported.links(),
                        reported.configVersion(),
                        reported.files().map(JsonOutput::line));
        };
        return new MemberJson(name(member.name()), member.node(), member.present(), view);
    }

    private static ForecastJson forecast(Forecast forecast) {
        return new ForecastJson(
                forecast.quorate(), forecast.votes(), forecast.needed(), line(forecast.because()), forecast.oneByOne());
    }

    private static LossJson loss(QuorumDecision.Loss loss) {
        return new LossJson(
                name(loss.name()),
                loss.present(),
                known(loss.guests()).map(QuorumReport::guests),
                known(loss.services()).map(QuorumReport::resources),
                known(loss.fenced()));
    }

    private static List<GuestJson> guests(List<Guest> guests) {
        return guests.stream()
                .map(guest -> new GuestJson(guest.id(), Clean.line(guest.type(), TextSize.NAME)))
                .toList();
    }

    private static List<HaResource> resources(List<HighAvailability.Service> services) {
        return services.stream()
                .map(service -> new HaResource(name(service.id()), name(service.state())))
                .toList();
    }

    private static Order order(MaintenanceOrder order) {
        return new Order(
                order.possible(), order.steps().stream().map(QuorumReport::step).toList());
    }

    private static StepJson step(MaintenanceOrder.Step step) {
        return new StepJson(
                name(step.name()),
                step.possible(),
                step.present(),
                step.guests(),
                step.services().map(QuorumReport::resources),
                step.master(),
                forecast(step.forecast()));
    }

    private static <T> Optional<T> known(Reading<T> reading) {
        return reading instanceof Reading.Known<T>(T value) ? Optional.of(value) : Optional.empty();
    }

    private static String name(String text) {
        return Clean.line(text, TextSize.NAME);
    }
}
