# Written by holdfast for the check host.brute-force.
# Add your own exemptions to ignoreip in jail.local: each jail below extends that value.
[DEFAULT]
holdfast_exempt = 127.0.0.1/8 ::1<#list exempt as network> ${network}</#list>

[sshd]
enabled = true
backend = systemd
journalmatch = SYSLOG_IDENTIFIER=sshd _UID=0 + SYSLOG_IDENTIFIER=sshd-session _UID=0
port = <#list sshPorts as sshPort>${sshPort}<#sep>,</#list>
# Also count rejected keys. Unlike mode = aggressive, this ignores port checks by monitoring systems.
failregex = ^<F-MLFFORGET>(?:Connection (?:closed|reset) by|Disconnected from)</F-MLFFORGET> authenticating user \S+ <ADDR> port \d+ \[preauth\]$
            %(known/failregex)s
ignoreip = %(known/ignoreip)s %(holdfast_exempt)s

[holdfast-proxmox]
enabled = true
backend = systemd
journalmatch = SYSLOG_IDENTIFIER=pvedaemon _UID=0
port = ${port}
maxretry = ${maxRetry}
findtime = ${findTime}
bantime = ${banTime}
ignoreip = %(known/ignoreip)s %(holdfast_exempt)s
<#list otherJails as jail>

[${jail}]
ignoreip = %(known/ignoreip)s %(holdfast_exempt)s
</#list>
