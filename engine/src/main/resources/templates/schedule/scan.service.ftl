# Written by holdfast: use 'holdfast schedule remove' to remove it, 'holdfast schedule print' to show it.
[Unit]
Description=holdfast scan (${name})
Documentation=man:systemd.exec(5)
<#if system>
Wants=network-online.target
After=network-online.target time-sync.target
</#if>

[Service]
# Only one scan runs at a time: starting the service again waits for the running scan.
Type=oneshot
ExecStart=${program} scan<#list arguments as argument> ${argument}</#list>
# A finished scan with findings exits with 10; see the reports and notifications. Other codes fail the unit: 1 means that
# Java did not start, 2 invalid arguments or files, and 3 an unreachable node or unknown result.
Environment=HOLDFAST_FINDINGS_EXIT_CODE=10
SuccessExitStatus=10
TimeoutStartSec=${deadlineSeconds}
Nice=5
<#if java>
Environment=JAVA_HOME=${javaHome}
</#if>
<#if agent>
Environment=SSH_AUTH_SOCK=${agentSocket}
</#if>
<#if postgresql>
Environment=PGPASSFILE=%d/pgpass
</#if>
<#list credentials as credential>
LoadCredential=${credential}
</#list>
<#list encryptedCredentials as credential>
LoadCredentialEncrypted=${credential}
</#list>
<#if system>
<#if named>
User=${user}
<#else>
# All schedules use the same user name so that they share a history.
DynamicUser=yes
User=holdfast
Environment=HOME=%S/holdfast-schedule
</#if>
<#if owner>
# The scan reads this user's files in place and adds to this user's history.
Environment=XDG_STATE_HOME=${stateHome}
ReadWritePaths=${stateHome}/holdfast
<#else>
StateDirectory=<#list stateDirectories as directory>${directory}<#sep> </#list>
StateDirectoryMode=0700
Environment=XDG_STATE_HOME=%S
</#if>
<#list writable as directory>
ReadWritePaths=${directory}
</#list>
# Only the directories above are writable, and new files are private unless holdfast sets another mode.
UMask=0077
ProtectSystem=strict
ProtectHome=read-only
PrivateTmp=yes
PrivateDevices=yes
ProtectProc=invisible
ProtectClock=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectControlGroups=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
NoNewPrivileges=yes
<#if owner>
# RemoveIPC is not set because it would also remove the shared memory of this user's other programs.
<#else>
RemoveIPC=yes
</#if>
PrivateUsers=yes
CapabilityBoundingSet=
AmbientCapabilities=
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
SystemCallErrorNumber=EPERM
# MemoryDenyWriteExecute is not set because it breaks Java's JIT compiler.
<#else>
<#if owner>
# The scan adds to the history that was in use when the timer was installed.
Environment=XDG_STATE_HOME=${stateHome}
</#if>
# A user manager cannot apply all sandboxing options; these require no privileges.
UMask=0077
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
NoNewPrivileges=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
</#if>
