<#-- The accepted risks, which the report and the evidence archive show alike. Each is an AcceptedRisk. -->
<#macro riskTable risks>
  <div class="cards"><@table "Accepted risks", ["Severity", "Risk", "Where", "Accepted until", "Accepted by"]>
    <#list risks as risk>
      <tr>
        <td><@severityBadge risk.severity/></td>
        <td>${cut(risk.finding.message, 300)}</td>
        <td data-label="Where">${cut(risk.where, 300)}</td>
        <td data-label="Accepted until" class="day">${risk.until}</td>
        <td data-label="Accepted by">${cut(risk.decision, 400)}</td>
      </tr>
    </#list>
  </@table></div>
</#macro>
