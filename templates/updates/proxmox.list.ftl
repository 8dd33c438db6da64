<#-- For Proxmox VE 8 and older. The text is added to sources.list, pve-enterprise.list or ceph.list. -->
# Written by holdfast for the check updates.possible.
<#if enterprise>
<#if pve>
deb https://enterprise.proxmox.com/debian/pve ${suite} pve-enterprise
</#if>
<#list ceph as name>
deb https://enterprise.proxmox.com/debian/${name} ${suite} enterprise
</#list>
<#else>
<#if pve>
deb http://download.proxmox.com/debian/pve ${suite} pve-no-subscription
</#if>
<#list ceph as name>
deb http://download.proxmox.com/debian/${name} ${suite} no-subscription
</#list>
</#if>
