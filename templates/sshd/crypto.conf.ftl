<#-- sshd uses the first value that it reads, so this file is named to sort before other drop-ins. -->
# Written by holdfast for the check sshd.crypto.
<#list settings as setting>
${setting}
</#list>
