# Written by holdfast for the check logging.forwarding.
<#list certificates as certificate>
-----BEGIN CERTIFICATE-----
${certificate}
-----END CERTIFICATE-----
</#list>
