package holdfast.format.journal;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Adds what early plans did not declare: their stage, and the effects of each step. */
final class PlanUpgrade {

    private static final String CLUSTER_SERVICE = "(?s).*\\b(corosync|pve-cluster|networking|ifreload|ifdown)\\b.*";

    private PlanUpgrade() {}

    static void upgrade(ObjectNode plan) {
        if (!plan.hasNonNull("stage")) {
            addStage(plan);
        }
        for (JsonNode step : plan.path("commands")) {
            rewordKeyStep((ObjectNode) step);
            // Of the commands without a declaration, only those of the fail2ban fix keep the node's vote.
            declare((ObjectNode) step, step.path("command").asString("").contains("fail2ban"));
        }
        for (JsonNode step : plan.path("validations")) {
            declare((ObjectNode) step, /* mayKeepVote= */ true);
        }
        for (JsonNode step : plan.path("reloads")) {
            declare((ObjectNode) step, /* mayKeepVote= */ true);
        }
    }

    private static void addStage(ObjectNode plan) {
        String target = plan.path("target").asString("");
        if (target.startsWith("account ")) {
            plan.put("stage", "account").put("account", target.split(" ", 3)[1]);
        } else if (!plan.path("members").isEmpty()) {
            plan.put("stage", "cluster");
        } else {
            plan.put("stage", target.startsWith("inventory entry ") ? "inventory" : "node");
        }
    }

    private static void declare(ObjectNode step, boolean mayKeepVote) {
        String command = step.path("command").asString("");
        if (!step.hasNonNull("voteKept")) {
            step.put("voteKept", mayKeepVote && !command.matches(CLUSTER_SERVICE));
        }
        if (!step.hasNonNull("effects")) {
            step.set(
                    "effects",
                    JsonMapper.shared()
                            .valueToTree(
                                    ScriptEffects.of(command, step.path("undo").asString(""))));
        }
    }

    /** An undo selects its own description by this text. */
    private static void rewordKeyStep(ObjectNode step) {
        String purpose = step.path("purpose").asString("");
        step.put("purpose", purpose.replace("authorize host.admin_keys for ", "authorize the listed keys for "));
    }
}
