<#-- For Proxmox VE 9 and later. Repositories that another file already lists are left out. -->
# Written by holdfast for the check updates.possible.
<#if pve>
Types: deb
URIs: <#if enterprise>https://enterprise<#else>http://download</#if>.proxmox.com/debian/pve
Suites: ${suite}
Components: pve-<#if enterprise>enterprise<#else>no-subscription</#if>
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#if>
<#list ceph as name>
Types: deb
URIs: <#if enterprise>https://enterprise<#else>http://download</#if>.proxmox.com/debian/${name}
Suites: ${suite}
Components: <#if enterprise>enterprise<#else>no-subscription</#if>
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#list>
