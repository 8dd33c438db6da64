# Written by holdfast for the check logging.forwarding.
module(load="imjournal" stateFile="holdfast-journal" ignorePreviousMessages="on" ratelimit.interval="0")
<#if readsFiles>
module(load="imfile")
</#if>

template(name="holdfast" type="string"
    string="<%PRI%>1 %TIMESTAMP:::date-rfc3339% %HOSTNAME% %APP-NAME% %PROCID% - - %$.line:::space-cc%\n")

# The queue discards new lines when it is full, so that it never blocks.
ruleset(name="holdfast" queue.type="LinkedList" queue.filename="holdfast-queue" queue.spoolDirectory="/var/spool/rsyslog"
    queue.maxDiskSpace="${megabytes}m" queue.maxFileSize="1m" queue.saveOnShutdown="on" queue.timeoutEnqueue="0"
    queue.size="10000" queue.highWatermark="1000" queue.lowWatermark="100" queue.fullDelayMark="5000"
    queue.lightDelayMark="10000" queue.discardMark="9000" queue.discardSeverity="0") {
    set $.line = $msg;
    # Query strings can contain tickets.
    if $inputname == "imfile" and re_match($msg, "^[^/]*/[^?]*[?]") then {
        set $.line = re_extract($msg, "^([^/]*/[^?]*)[?]", 0, 1, "") & re_extract($msg, "^[^/]*/[^?]*[?][^ ]*(.*)", 0, 1, "");
    }
    action(type="omfwd" target="${host}" port="${port}" protocol="${protocol}" template="holdfast" keepAlive="on"
<#if tls>
        streamDriver="ossl" streamDriverMode="1" streamDriverAuthMode="x509/name" streamDriverPermittedPeers="${host}"
        streamDriver.CAFile="<#if ownCa>/etc/rsyslog.d/holdfast-ca.pem<#else>/etc/ssl/certs/ca-certificates.crt</#if>"
</#if>
        resendLastMSGOnReconnect="on" action.resumeRetryCount="-1" action.resumeInterval="5" action.resumeIntervalMax="10")
    # Reached only after the line was sent. A scan looks for its marked line in this file.
    if $!SYSLOG_IDENTIFIER == "holdfast-marker" and $!_UID == "0" then {
        action(type="omfile" file="/var/spool/rsyslog/holdfast-sent" template="holdfast")
    }
}

<#if readsFiles>
input(type="imfile" file="/var/log/pveproxy/access.log" tag="pveproxy-access" facility="local6" severity="info" ruleset="holdfast")
input(type="imfile" file="/var/log/pve/tasks/index" tag="pve-tasks" facility="local6" severity="info" ruleset="holdfast")

</#if>
# The node's own rules get their lines from the syslog socket, and would otherwise get them twice.
if $inputname == "imjournal" then {
    call holdfast
    stop
}
