<#-- For Proxmox VE 9 and later. The text is added to proxmox.sources, pve-enterprise.sources or ceph.sources. -->
# Written by holdfast for the check updates.possible.
<#if enterprise>
<#if pve>
Types: deb
URIs: https://enterprise.proxmox.com/debian/pve
Suites: ${suite}
Components: pve-enterprise
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#if>
<#list ceph as name>
Types: deb
URIs: https://enterprise.proxmox.com/debian/${name}
Suites: ${suite}
Components: enterprise
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#list>
<#else>
<#if pve>
Types: deb
URIs: http://download.proxmox.com/debian/pve
Suites: ${suite}
Components: pve-no-subscription
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#if>
<#list ceph as name>
Types: deb
URIs: http://download.proxmox.com/debian/${name}
Suites: ${suite}
Components: no-subscription
Signed-By: /usr/share/keyrings/proxmox-archive-keyring.gpg

</#list>
</#if>
