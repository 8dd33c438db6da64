# Written by holdfast for the check sshd.password-authentication.
PasswordAuthentication no
KbdInteractiveAuthentication no
<#list logins as login>
# The policy lists this in sshd.password_logins.
Match ${login}
    PasswordAuthentication yes
</#list>
<#if overrulesLaterBlocks>
# sshd uses the first matching block, so Match blocks in later files cannot override this one.
Match all
    PasswordAuthentication no
    KbdInteractiveAuthentication no
</#if>
