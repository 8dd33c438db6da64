package holdfast.model.fact.linux;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * What is known about a key of a {@link SettingSource}.
 *
 * @param preset the program's default, if it is the same in all supported releases
 */
record KnownSetting(SettingForm form, Optional<String> preset) {

    /** Source or syntax, keys, form and default. The first match applies, and a key without a match is invalid. */
    private static final List<Entry> TABLE = """
            login.defs  PASS_MAX_DAYS                                  DAYS
            login.defs  UMASK|HOME_MODE|TTYPERM                        MODE
            login.defs  PASS_(MIN_DAYS|WARN_AGE)|LOGIN_(RETRIES|TIMEOUT)  C_NUMBER
            login.defs  \\w*[UG]ID_(MIN|MAX|COUNT)|\\w+_(ROUNDS|FACTOR)  C_NUMBER
            login.defs  \\w+_ENAB|DEFAULT_HOME|CREATE_HOME|LOG_OK_LOGINS  YES
            login.defs  [A-Z0-9_]+                                     TEXT
            useradd     INACTIVE                                       DAYS      -1
            useradd     GROUPS?|HOME|EXPIRE|SHELL|(USR)?SKEL           TEXT
            useradd     CREATE_MAIL_SPOOL|LOG_INIT                     YES
            pwquality   minlen                                         NUMBER    8
            pwquality   difok|dictcheck|usercheck|enforcing|retry      NUMBER    1
            pwquality   [dulo]credit|minclass|gecoscheck|usersubstr    NUMBER    0
            pwquality   maxrepeat|maxclassrepeat|maxsequence           LIMIT     0
            pwquality   enforce_for_root|local_users_only              FLAG      no
            pwquality   badwords|dictpath                              TEXT
            faillock    deny                                           LIMIT     3
            faillock    fail_interval                                  NUMBER    900
            faillock    unlock_time                                    LIMIT     600
            faillock    root_unlock_time                               LIMIT
            faillock    even_deny_root|audit|silent|no_log_info        FLAG      no
            faillock    local_users_only|nodelay                       FLAG      no
            faillock    dir|admin_group                                TEXT
            pwhistory   remember                                       NUMBER    10
            pwhistory   retry                                          NUMBER    1
            pwhistory   enforce_for_root|use_authtok|debug             FLAG      no
            pwhistory   file                                           TEXT
            sudoers     timestamp_timeout                              MINUTES   15
            sudoers     passwd_tries                                   NUMBER    3
            sudoers     authenticate|env_reset                         SWITCH    yes
            sudoers     umask|iolog_mode                               MODE
            sudoers     (NO)?(PASSWD|SETENV|EXEC|FOLLOW|MAIL)          TEXT
            sudoers     (NO)?(LOG_INPUT|LOG_OUTPUT|INTERCEPT)          TEXT
            sudoers     (?!env_(keep|check|delete)$)[a-z_]+            SWITCH
            journald    Storage                                        TEXT      auto
            journald    Compress                                       SWITCH    yes
            journald    Seal                                           BOOLEAN   yes
            journald    ForwardTo(Syslog|KMsg|Console|Wall)|ReadKMsg|Audit  BOOLEAN
            journald    Max(Retention|File)Sec                         TIME_LIMIT
            coredump    Storage                                        TEXT      external
            timesyncd   (Fallback)?NTP                                 LIST
            logind      Kill(Only|Exclude)Users                        LIST
            logind      KillUserProcesses|RemoveIPC                    BOOLEAN
            SYSTEMD     \\w*(MaxUse|KeepFree|MaxFileSize|SizeMax)|LineMax  SIZE
            SYSTEMD     [A-Z]\\w*Sec                                   TIME
            SYSTEMD     (?!\\w*Environment)[A-Z]\\w*                   SWITCH
            PAM         pam_[\\w-]+(\\.so)?                            TEXT
            vzdump.conf protected|remove|stdexcludes|quiet             BOOLEAN
            jobs.cfg    enabled                                        BOOLEAN   yes
            SECTIONS    disable                                        BOOLEAN   no
            SECTIONS    shared|all|protected|repeat-missed             BOOLEAN
            COLON       exclude-path                                   LIST
            COLON       (?!.*(pass|secret|token|key$))[a-z][\\w-]*     TEXT
            SECTIONS    exclude-path                                   LIST
            SECTIONS    (?!.*(pass|secret|token|key))[a-z][\\w-]*      TEXT
            """.lines().map(Entry::parse).toList();

    private static final Map<String, Optional<KnownSetting>> FOUND = new ConcurrentHashMap<>();

    private record Entry(String source, Pattern keys, KnownSetting key) {
        static Entry parse(String line) {
            String[] columns = line.split(" +", -1);
            return new Entry(
                    columns[0],
                    Pattern.compile(columns[1]),
                    new KnownSetting(
                            SettingForm.valueOf(columns[2]),
                            columns.length > 3 ? Optional.of(columns[3]) : Optional.empty()));
        }
    }

    /** Returns empty if the source has no such key, or if its value may be a secret. */
    static Optional<KnownSetting> of(SettingSource source, String key) {
        return FOUND.computeIfAbsent(
                source.name() + " " + key,
                both -> TABLE.stream()
                        .filter(entry -> entry.source.equals(source.name())
                                || entry.source.equals(source.syntax().name()))
                        .filter(entry -> entry.keys.matcher(key).matches())
                        .map(Entry::key)
                        .findFirst());
    }
}
