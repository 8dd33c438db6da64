package holdfast.text;

/** Names with {@code *} and {@code ?} as in a shell; everything else means itself. */
public final class Glob {

    private Glob() {}

    /** Whether the glob means the whole name. No regular expression: a node chooses some globs, and could keep one busy for hours. */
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
