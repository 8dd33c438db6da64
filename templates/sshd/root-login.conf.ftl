<#-- sshd uses the first value that it reads, so this file is named to sort before other drop-ins. -->
# Written by holdfast for the check sshd.root-login.
PermitRootLogin ${rootLogin}
<#list passwordLogins as login>
# The policy lists root in sshd.password_logins.
Match ${login}
    PermitRootLogin yes
</#list>
<#if peers?has_content>
# Proxmox VE requires root logins between cluster members for migration, replication and shells.
# This Match block does not affect other files.
Match Address <#list peers as peer>${peer}<#sep>,</#list>
    PermitRootLogin ${rootLoginFromPeers}
</#if>
<#list keyLogins as login>
# The policy lists these in sshd.root_login_from.
Match ${login}
    PermitRootLogin prohibit-password
</#list>
<#if overrulesLaterBlocks>
# sshd uses the first matching block, so Match blocks in later files cannot override this one.
Match all
    PermitRootLogin ${rootLogin}
</#if>
