package holdfast.remote.node.ssh.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keywords of ssh_config(5), including Debian's and Apple's additions, grouped by level of support. */
final class SshKeywords {

    /** How a setting is handled. */
    enum Use {
        /** Supported. */
        READ,
        /** Safe to ignore: concerns terminals, forwarding, prompts and the like. */
        IRRELEVANT,
        /** Ignored, with a warning if given as an argument, since arguments are written for these specific hosts. */
        UNUSED,
        /** Ignored, although it could explain why ssh connects when holdfast cannot, or why ssh is stricter. */
        UNSUPPORTED
    }

    private static final Map<String, Use> USES = new HashMap<>();

    static {
        put(Use.READ, """
            addressfamily bindaddress bindinterface canonicaldomains canonicalizefallbacklocal canonicalizehostname
            canonicalizemaxdots certificatefile ciphers connecttimeout globalknownhostsfile hashknownhosts
            hostkeyalgorithms hostkeyalias hostname identitiesonly identityagent identityfile ignoreunknown
            kexalgorithms macs port preferredauthentications proxycommand proxyjump pubkeyauthentication
            revokedhostkeys serveralivecountmax serveraliveinterval stricthostkeychecking tag user userknownhostsfile
            """);
        put(Use.IRRELEVANT, """
            addkeystoagent batchmode challengeresponseauthentication checkhostip clearallforwardings compression
            compressionlevel connectionattempts controlmaster controlpath controlpersist enableescapecommandline
            escapechar exitonforwardfailure fingerprinthash forwardagent gssapiauthentication gssapiclientidentity
            gssapidelegatecredentials gssapikexalgorithms gssapikeyexchange gssapirenewalforcesrekey
            gssapiserveridentity gssapitrustdns ipqos kbdinteractiveauthentication kbdinteractivedevices keepalive
            loglevel logverbose numberofpasswordprompts obscurekeystroketiming passwordauthentication protocol
            proxyusefdpass rekeylimit requesttty sendenv setenv stdinnull syslogfacility tcpkeepalive updatehostkeys
            usekeychain versionaddendum visualhostkey warnweakcrypto
            """);
        put(Use.UNUSED, """
            afstokenpassing casignaturealgorithms channeltimeout cipher dsaauthentication dynamicforward
            enablesshkeysign fallbacktorsh forkafterauthentication forwardx11 forwardx11timeout forwardx11trusted
            gatewayports globalknownhostsfile2 hostbasedacceptedalgorithms hostbasedauthentication hostbasedkeytypes
            identityfile2 kerberosauthentication kerberostgtpassing localforward permitlocalcommand permitremoteopen
            pubkeyacceptedalgorithms pubkeyacceptedkeytypes remotecommand remoteforward requiredrsasize
            rhostsauthentication rhostsrsaauthentication rsaauthentication securitykeyprovider sessiontype
            skeyauthentication streamlocalbindmask streamlocalbindunlink tisauthentication tunnel tunneldevice
            useprivilegedport userknownhostsfile2 useroaming usersh verifyhostkeydns xauthlocation
            """);
        put(Use.UNSUPPORTED, """
            canonicalizepermittedcnames knownhostscommand localcommand nohostauthenticationforlocalhost
            pkcs11provider refuseconnection smartcarddevice
            """);
    }

    private SshKeywords() {}

    private static void put(Use use, String keywords) {
        for (String keyword : List.of(keywords.strip().split("\\s+"))) {
            USES.put(keyword, use);
        }
    }

    /** Returns how a keyword is handled; empty if ssh does not know it. */
    static Optional<Use> use(String keyword) {
        return Optional.ofNullable(USES.get(keyword));
    }
}
