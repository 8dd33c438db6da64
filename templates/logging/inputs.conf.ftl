# Written by holdfast for the check logging.forwarding.
<#if loadsModule>
module(load="imfile")
</#if>
input(type="imfile" file="/var/log/pveproxy/access.log" tag="pveproxy-access" facility="local6" severity="info" ruleset="holdfast")
input(type="imfile" file="/var/log/pve/tasks/index" tag="pve-tasks" facility="local6" severity="info" ruleset="holdfast")
