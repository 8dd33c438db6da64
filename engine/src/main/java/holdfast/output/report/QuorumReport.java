package holdfast.output.report;

import holdfast.audit.query.QuorumRun;
import holdfast.base.text.Clean;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.Forecast;
import holdfast.model.quorum.Headroom;
import holdfast.model.quorum.MaintenanceOrder;
import holdfast.model.quorum.QuorumDecision;
import holdfast.remote.probe.Reading;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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

    /** Renders the report, pretty-printed with a trailing newline. */
    public static String render(QuorumRun run) {
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(toJson(run)) + "\n";
    }

    static ObjectNode toJson(QuorumRun run) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("schema", SCHEMA);
        root.put("askedAt", run.queriedAt().truncatedTo(ChronoUnit.MILLIS).toString());
        root.put("durationMs", run.millis());
        ObjectNode request = root.putObject("question");
        strings(request.putArray("without"), run.request().without());
        request.put("allPresent", run.request().allPresent());
        request.put("plan", run.request().plan());
        request.put("guests", run.request().guests());
        root.put("decision", word(run.decision()));
        ArrayNode clusters = root.putArray("clusters");
        run.clusters().forEach(cluster -> cluster(clusters.addObject(), cluster));
        strings(root.putArray("standalone"), run.standalone());
        ArrayNode unplaced = root.putArray("unplaced");
        run.unplaced().forEach(node -> {
            ObjectNode json = unplaced.addObject();
            json.put("node", node.node());
            json.put("error", Clean.line(node.why(), 1000));
        });
        strings(root.putArray("untold"), run.unknown());
        return root;
    }

    /** Returns the value for the {@code decision} field. */
    static String word(QuorumDecision.Decision decision) {
        return decision.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void cluster(ObjectNode json, QuorumRun.ClusterQuorum cluster) {
        QuorumDecision assessment = cluster.answer();
        json.put("name", Clean.line(cluster.cluster().name(), 100));
        json.put("id", cluster.cluster().id().orElse(null));
        json.put("decision", word(cluster.decision()));
        strings(json.putArray("reasons"), assessment.reasons());
        strings(json.putArray("next"), assessment.next());
        strings(json.putArray("notes"), assessment.notes());
        if (assessment.count().isPresent()) {
            QuorumDecision.Count count = assessment.count().get();
            ObjectNode votes = json.putObject("votes");
            votes.put("quorate", count.quorate());
            votes.put("present", count.present());
            votes.put("expected", count.expected());
            votes.put("configured", count.configured());
            votes.put("needed", count.needed());
            votes.put("margin", count.margin());
        } else {
            json.putNull("votes");
        }
        if (assessment.device().isPresent()) {
            QuorumDecision.DeviceView view = assessment.device().get();
            ObjectNode device = json.putObject("qdevice");
            device.put("votes", view.votes());
            device.put("algorithm", Clean.line(view.algorithm(), 100));
            device.put("host", Clean.line(view.host(), 300));
            strings(device.putArray("countedBy"), view.counting());
            strings(device.putArray("notCountedBy"), view.notCounting());
        } else {
            json.putNull("qdevice");
        }
        ArrayNode members = json.putArray("members");
        assessment.members().forEach(member -> member(members.addObject(), member));
        assessment
                .forecast()
                .ifPresentOrElse(
                        forecast -> forecast(json.putObject("forecast"), forecast), () -> json.putNull("forecast"));
        ArrayNode losses = json.putArray("losses");
        assessment.losses().forEach(loss -> loss(losses.addObject(), loss));
        cluster.order().ifPresentOrElse(order -> plan(json, order), () -> json.putNull("plan"));
        cluster.headroom().ifPresent(headroom -> headroom(json.putObject("headroom"), headroom));
        cluster.ceph().ifPresent(ceph -> {
            ObjectNode word = json.putObject("ceph");
            word.put("decision", word(ceph.decision()));
            strings(word.putArray("daemons"), ceph.daemons());
            strings(word.putArray("reasons"), ceph.reasons());
        });
    }

    private static void headroom(ObjectNode json, Headroom headroom) {
        json.put("decision", word(headroom.decision()));
        strings(json.putArray("guests"), headroom.guests());
        json.put("neededBytes", headroom.needed());
        json.put("availableBytes", headroom.available());
        ArrayNode stranded = json.putArray("stranded");
        headroom.stranded().forEach((guest, why) -> {
            ObjectNode one = stranded.addObject();
            one.put("guest", Clean.line(guest, 100));
            one.put("lacks", Clean.line(why.summary(), 1000));
        });
        strings(json.putArray("reasons"), headroom.reasons());
    }

    private static void member(ObjectNode json, QuorumDecision.Member member) {
        json.put("name", Clean.line(member.name(), 100));
        json.put("node", member.node().orElse(null));
        member.present().ifPresentOrElse(present -> json.put("present", present), () -> json.putNull("present"));
        switch (member.view()) {
            case QuorumDecision.View.NotQueried none -> json.put("answer", "not-asked");
            case QuorumDecision.View.NoResponse(var why, var reached) -> {
                json.put("answer", "none");
                json.put("error", Clean.line(why, 1000));
            }
            case QuorumDecision.View.Reported reported -> {
                json.put("answer", reported.quorate() ? "quorate" : "not-quorate");
                json.put("votes", reported.present());
                json.put("expected", reported.expected());
                json.put("ringId", Clean.line(reported.ringId(), 100));
                reported.links().ifPresentOrElse(links -> json.put("links", links), () -> json.putNull("links"));
                json.put("configVersion", reported.configVersion().orElse(null));
                json.put(
                        "filesError",
                        reported.files().map(why -> Clean.line(why, 1000)).orElse(null));
            }
        }
    }

    private static void forecast(ObjectNode json, Forecast forecast) {
        json.put("quorate", forecast.quorate());
        json.put("votes", forecast.votes());
        json.put("needed", forecast.needed());
        json.put("because", Clean.line(forecast.because(), 1000));
        json.put("oneByOne", forecast.oneByOne());
    }

    private static void loss(ObjectNode json, QuorumDecision.Loss loss) {
        json.put("name", Clean.line(loss.name(), 100));
        json.put("present", loss.present());
        switch (loss.guests()) {
            case Reading.Unknown<List<Guest>> unknown -> json.putNull("guests");
            case Reading.Known<List<Guest>>(var guests) -> {
                ArrayNode array = json.putArray("guests");
                guests.forEach(guest -> {
                    ObjectNode one = array.addObject();
                    one.put("id", guest.id());
                    one.put("type", Clean.line(guest.type(), 20));
                });
            }
        }
        switch (loss.services()) {
            case Reading.Unknown<List<HighAvailability.Service>> unknown -> json.putNull("haResources");
            case Reading.Known<List<HighAvailability.Service>>(var known) ->
                services(json.putArray("haResources"), known);
        }
        switch (loss.fenced()) {
            case Reading.Unknown<Boolean> unknown -> json.putNull("fenced");
            case Reading.Known<Boolean>(var fenced) -> json.put("fenced", fenced);
        }
    }

    private static void services(ArrayNode array, List<HighAvailability.Service> services) {
        services.forEach(service -> {
            ObjectNode one = array.addObject();
            one.put("id", Clean.line(service.id(), 100));
            one.put("state", Clean.line(service.state(), 100));
        });
    }

    private static void plan(ObjectNode json, Reading<MaintenanceOrder> order) {
        switch (order) {
            case Reading.Unknown<MaintenanceOrder> unknown -> json.putNull("plan");
            case Reading.Known<MaintenanceOrder>(var known) -> {
                ObjectNode plan = json.putObject("plan");
                plan.put("possible", known.possible());
                ArrayNode steps = plan.putArray("steps");
                known.steps().forEach(step -> {
                    ObjectNode one = steps.addObject();
                    one.put("name", Clean.line(step.name(), 100));
                    one.put("possible", step.possible());
                    one.put("present", step.present());
                    Optional<Integer> guests = step.guests();
                    one.put("guests", guests.orElse(null));
                    step.services()
                            .ifPresentOrElse(
                                    services -> services(one.putArray("haResources"), services),
                                    () -> one.putNull("haResources"));
                    one.put("haMaster", step.master());
                    forecast(one.putObject("forecast"), step.forecast());
                });
            }
        }
    }

    private static void strings(ArrayNode array, List<String> texts) {
        texts.forEach(text -> array.add(Clean.line(text, 1000)));
    }
}
