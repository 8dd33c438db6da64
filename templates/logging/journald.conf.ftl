# Written by holdfast for the check logging.retention.
[Journal]
Storage=persistent
<#if limitsAge>
MaxRetentionSec=${days}day
</#if>
<#if limitsSize>
SystemMaxUse=${megabytes}M
</#if>
SystemMaxFiles=${files}
