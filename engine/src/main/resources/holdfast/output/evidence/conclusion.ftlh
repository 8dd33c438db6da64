<#-- The first two pages of the archive: what is open, and the state of each control at the end of the period. -->

<#macro conclusion result>
  <#if !result.lastDay??>
    <p class="verdict unsure">No scan of this period could be read</p>
    <#list result.omissions as omission><p>${omission}</p></#list>
    <#return>
  </#if>
  <@verdict result/>
  <#list result.failures>
    <h3>Open failures</h3>
    <@cards "open failures", ["Severity", "Failure", "Where", "Open since", "Waiver"]>
      <#items as failure>
        <tr>
          <td><@severityBadge failure.finding.severity/></td>
          <td><a href="#${failure.anchor}">${failure.finding.check}</a>: ${cut(failure.message, 130)}</td>
          <@cell "Where", failure.where/>
          <@cell "Open since", failure.since/>
          <@cell "Waiver", failure.acceptedBy/>
        </tr>
      </#items>
    </@cards>
  </#list>
  <#if result.risks?has_content>
    <h3>Accepted risks</h3>
    <@riskTable result.risks/>
  </#if>
  <h3>Active waivers</h3>
  <@dataTable result.waivers/>
  <#if result.exemptions?has_content>
    <p>Exempted by the policy, without an owner or an end date: ${Plural.list(result.exemptions, 6)}.</p>
  </#if>
  <h3>Gaps</h3>
  <@bullets result.gaps/>
</#macro>

<#macro verdict result>
  <#local open = result.openSeverities  waived = result.waived  unknown = result.unknownChecks>
  <p class="verdict <#if open?has_content>bad<#elseif (waived + unknown > 0)>unsure<#else>good</#if>">
    <#if open?has_content>
      ${Plural.count(open?size, "failure was", "failures were")} open at the last scan, on ${result.lastDay}<#t>
    <#else>
      No failure was open at the last scan, on ${result.lastDay}<#t>
    </#if>
    <#if (waived > 0)>; ${grouped(waived)}${open?has_content?then(" more", "")} waived</#if><#t>
    <#if (unknown > 0)>; ${Plural.count(unknown, "check")} unknown</#if>
  </p>
  <p>
    <#list Severity.values()?reverse as severity>
      <#local failures = open?filter(one -> one == severity)?size>
      <#if (failures > 0)><strong>${failures}</strong> <@severityBadge severity/></#if>
    </#list>
    In the period, ${Plural.count(result.fixed, "failure was", "failures were")} fixed<#t>
    <#if (result.dropped > 0)>, and ${result.dropped} ended with a change of the policy or were no longer checked</#if>.
    One failure is one check on one node or cluster.
  </p>
</#macro>

<#macro endStates summary>
  <p class="soft">Each row has the worst state of its checks on any node.
    Fixed means that a check failed in the period and passed at its end. Only passed and fixed checks are evidence.</p>
  <#list page.frameworks as framework>
    <h3>${framework.title}</h3>
    <@stateTable "Control", summary.controls(framework)/>
    <p>${summary.uncovered(framework)}. <a href="controls.csv">controls.csv</a> has all controls, and the mapping for review.</p>
    <p class="soft">${framework.notice}</p>
  <#else>
    <@stateTable "Area", summary.areas/>
  </#list>
</#macro>

<#macro stateTable heading rows>
  <@cards "controls", [heading, "State", "Checks"]>
    <#list rows as row>
      <tr>
        <td><strong>${row.control.number}</strong> ${row.control.title}</td>
        <td><@stateMark row.state/></td>
        <@cell "Checks", row.checks/>
      </tr>
    </#list>
  </@cards>
</#macro>
