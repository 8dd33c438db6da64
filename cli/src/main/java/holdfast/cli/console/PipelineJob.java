package holdfast.cli.console;

import holdfast.remote.remedy.Advice;

/** Adapts suggested commands to a job of {@code holdfast-job}, whose checkout, history and journals end with it. */
public final class PipelineJob {

    private static final String VARIABLE = "HOLDFAST_JOB";

    private PipelineJob() {}

    public static boolean isRunning() {
        return System.getenv(VARIABLE) != null;
    }

    /** Whether the run will lose its journal, and is not a fix, which can be undone from the nodes' records. */
    public static boolean preventsUndo() {
        return isRunning() && !System.getenv(VARIABLE).matches("canary|apply");
    }

    /** Returns a step with its command adapted, if this is a job. */
    public static Advice adapted(Advice step) {
        return isRunning() && step.action() instanceof Advice.Holdfast command
                ? step.with(new Advice.OnNode(inPlaceOf(command.arguments())))
                : step;
    }

    /** Returns a command line, or what takes its place if this is a job. */
    public static String command(String arguments) {
        return isRunning() ? inPlaceOf(arguments) : ProgramName.asTyped() + " " + arguments;
    }

    /** Returns what the reader of a job's log does instead of running holdfast with these arguments. */
    static String inPlaceOf(String arguments) {
        String offboard = "access offboard ";
        if (arguments.startsWith(offboard)) {
            return newPipeline("OFFBOARD", arguments.substring(offboard.length()));
        }
        String[] words = arguments.split(" ", 2);
        String rest = words.length == 2 ? words[1] : "";
        return switch (words[0]) {
            case "approve" -> "commit this job's proposed-baseline.yml as the baseline file";
            case "undo" -> newPipelineOfProject("UNDO_RUN", rest.split(" ", 2)[0]);
            case "fix" -> {
                // Each plan has --reconcile, and a new plan takes the place of --resume.
                String options =
                        rest.replaceAll("--reconcile|--resume \\S+", "").strip();
                yield options.isEmpty()
                        ? "start a new pipeline, and apply its plan"
                        : newPipelineOfProject("FIX_OPTIONS", options);
            }
            case "history" -> inClone(rest.contains("--from-nodes") ? arguments : arguments + " --from-nodes");
            default -> inClone(arguments);
        };
    }

    /** A job splits the value at spaces, and has no shell that would remove quotes. */
    private static String newPipeline(String variable, String value) {
        return "start a new pipeline with %s set to %s".formatted(variable, value.replace("'", ""));
    }

    /** Another site can have the same hosts and files, so an option or a run must not apply to it. */
    private static String newPipelineOfProject(String variable, String value) {
        String project = System.getenv().getOrDefault("FLEET_PROJECT", "");
        return newPipeline(
                project.isEmpty() ? variable : "ONLY_PROJECT set to %s and %s".formatted(project, variable), value);
    }

    private static String inClone(String arguments) {
        return "holdfast %s    # in your clone".formatted(arguments);
    }
}
