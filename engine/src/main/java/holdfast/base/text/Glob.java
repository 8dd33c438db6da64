package holdfast.base.text;

/** Matches names against shell-style {@code *} and {@code ?} wildcards. All other characters are literal. */
public final class Glob {

    private Glob() {}

    /**
     * Whether the glob matches the entire name. This avoids regular expressions, because some globs come from nodes and
     * could cause catastrophic backtracking.
     */
    public static boolean matches(String glob, String name) {
        int inName = 0;
        int inGlob = 0;
        int star = -1;
        int retry = 0;
        while (inName < name.length()) {
            int wanted = inGlob < glob.length() ? glob.codePointAt(inGlob) : -1;
            int found = name.codePointAt(inName);
            if (wanted == '*') {
                star = inGlob++;
                retry = inName;
            } else if (wanted == '?' || wanted == found) {
                inGlob += Character.charCount(wanted);
                inName += Character.charCount(found);
            } else if (star >= 0) {
                inGlob = star + 1;
                retry += Character.charCount(name.codePointAt(retry));
                inName = retry;
            } else {
                return false;
            }
        }
        while (inGlob < glob.length() && glob.charAt(inGlob) == '*') {
            inGlob++;
        }
        return inGlob == glob.length();
    }
}
