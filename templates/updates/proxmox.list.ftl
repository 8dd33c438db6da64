<#-- For Proxmox VE 8 and older. Repositories that another file already lists are left out. -->
# Written by holdfast for the check updates.possible.
<#if pve>
deb <#if enterprise>https://enterprise<#else>http://download</#if>.proxmox.com/debian/pve ${suite} pve-<#if enterprise>enterprise<#else>no-subscription</#if>
</#if>
<#list ceph as name>
deb <#if enterprise>https://enterprise<#else>http://download</#if>.proxmox.com/debian/${name} ${suite} <#if enterprise>enterprise<#else>no-subscription</#if>
</#list>
