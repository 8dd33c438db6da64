<#-- The index.html of an evidence archive. The page is an EvidencePage. -->
<#include "../report/layout.ftlh">
<#include "../report/risks.ftlh">
<#include "tables.ftlh">
<#include "charts.ftlh">
<#include "conclusion.ftlh">

<#assign
  export = page.export
  history = export.history
  title = export.heading.titleOr("Audit evidence")
  charts = page.charts
  tables = page.tables>
<@document "${title}, ${page.period}">
  <@header/>
  <main>
    <@section "conclusion", "Conclusion"><@conclusion page.conclusion/></@section>
    <@section "controls", "State at the end of the period"><@endStates page.controlSummary/></@section>
    <@section "calendar", "Scans and gaps">
      <p class="soft">The calendar shows on which days the fleet was scanned, not what the scans found.</p>
      <@calendar/>
      <@fileTable "Gaps", tables.gaps>Nothing is known about these days or nodes.</@fileTable>
    </@section>
    <@section "failures", "Failures over time">
      <p class="soft">The failures that were open at the end of each day with a scan, including waived ones and those that
        were not checked again. One failure is one check on one node or cluster.</p>
      <@failureBars/>
      <@fileTable "Time to fix", tables.timeToFix>
        From the first scan that found a failure to the first that passed.
        A failure that the very first scan found has no known start, and no time.
      </@fileTable>
      <@fileTable "Failures that ended", tables.ended>
        After a change of the policy, a pass does not show that the node has changed.
      </@fileTable>
    </@section>
    <@section "decisions", "Waivers, approvals and changes">
      <p class="soft">Names and reasons are as typed, or are the local login name. holdfast does not authenticate them.</p>
      <@fileTable "Waivers", tables.waivers.withoutLastColumn()>A waiver accepts a failure until it expires. The file also has the faults that each covers.</@fileTable>
      <@fileTable "Approvals", tables.approvals>An approval makes a scan the baseline for later ones.</@fileTable>
      <@fileTable "Fixes, maintenance runs and grants", tables.changes>
        Only changes that were made with holdfast. The reason is what the operator gave with --why.
      </@fileTable>
    </@section>
    <@section "scope", "Scope"><@scope/></@section>
    <#list page.frameworks as framework>
      <#-- A benchmark has hundreds of controls, which the table of states already lists. -->
      <div<#if framework.hasScore> class="unprinted"</#if>>
        <@section "controls-${framework.name}", "Evidence for ${framework.title}"><@controls framework/></@section>
      </div>
    </#list>
    <div<#if page.frameworks?has_content> class="unprinted"</#if>>
      <@section "checks", "Checks">
        <@stripLegend/>
        <@overview page.checkIds, {}/>
      </@section>
    </div>
    <@section "details", "Results of each check">
      <#list page.checkIds as id><@checkDetails id, page.heading(id), page.details(id)/></#list>
    </@section>
  </main>
</@document>

<#macro header>
  <header>
    <#if export.heading.organisation??>
      <p class="brand">${export.heading.organisation}</p>
    </#if>
    <h1>${title}</h1>
    <#if !history.intact>
      <div class="alarm">
        <p><strong>The history failed its verification.</strong>
          Records were modified or are missing, so this archive may be wrong. It is not signed.</p>
        <@bullets history.faults[0..*10]?map(fault -> "${fault.where}: ${fault.what}")/>
        <p>${Plural.count(history.faults?size, "problem")} in total.</p>
      </div>
    </#if>
    <p>${page.period} (days in UTC), ${Plural.list(page.members, 10)}: ${page.summary} in total.</p>
    <nav aria-label="Sections"><ul>
      <@link "controls", "State at the end"/>
      <@link "calendar", "Scans and gaps"/>
      <@link "failures", "Failures over time"/>
      <@link "decisions", "Waivers, approvals and changes"/>
      <@link "scope", "Scope"/>
      <#list page.frameworks as framework><@link "controls-${framework.name}", framework.title/></#list>
      <@link "checks", "Checks"/>
    </ul></nav>
  </header>
</#macro>

<#macro scope>
  <dl class="facts">
    <div><dt>Series</dt><dd>${page.series}</dd></div>
    <div><dt>Exported</dt><dd>${timestamp(export.at)} by ${export.by}, with holdfast ${export.version}</dd></div>
    <div><dt>History</dt><dd>hash chain ${history.intact?then("intact", "NOT INTACT")}; head ${history.head!"none"}</dd></div>
  </dl>
  <p class="printed">This is a summary. The results and observed values of each check are in index.html and the CSV files.</p>
  <p>The archive contains host names, addresses and account names, but no passwords, private keys or token secrets.
    <a href="README.txt">README.txt</a> explains how to verify it.</p>
  <@fileTable "Policies", tables.policies>A pass means that the policy of that day was met.</@fileTable>
  <p class="unprinted"><#list page.policyFiles as file><a href="${file}">${file}</a> </#list></p>
  <@fileTable "Nodes", tables.nodes>A node that was in no inventory does not appear here.</@fileTable>
</#macro>

<#macro controls framework>
  <@note framework.notice/>
  <@stripLegend/>
  <#list page.controlsWithEvidence(framework) as control>
    <h3>${control.number} ${control.title}<#if framework.hasScore> (${control.coverage.label})</#if></h3>
    <@note control.reason/>
    <@overview control.checks, control.relevance/>
  </#list>
  <div class="unprinted">
    <h3>Controls without evidence</h3>
    <@dataTable page.controlsWithoutEvidence(framework)/>
  </div>
</#macro>

<#macro overview ids relevance>
  <table class="overview"><tbody>
    <#list ids as id>
      <#local check = page.heading(id)!"">
      <tr>
        <th scope="row"><#if check?has_content><a href="#${check.anchor}">${check.title}</a></#if><#t>
          <small>${id}<#if relevance[id]??>: ${relevance[id]}</#if></small></th>
        <td><#if check?has_content><@strip check.strip/></#if><@stateMark page.state(id)/>${page.statement(id)}</td>
      </tr>
    </#list>
  </tbody></table>
</#macro>

<#macro checkDetails id check details>
  <article id="${check.anchor}">
    <h3>${check.title} <code>${id}</code></h3>
    <@strip check.strip/>
    <p><@stateMark page.state(id)/>${page.statement(id)} <a href="#calendar">Days and nodes without a scan</a></p>
    <#if details.failures??><@dataTable details.failures/></#if>
    <#if details.passes??><@dataTable details.passes/></#if>
    <#if (details.morePasses > 0)>
      <p class="soft">passes.csv has ${Plural.count(details.morePasses, "more row")} for this check.</p>
    </#if>
    <#if (details.routineChangeCount > 0)>
      <p class="soft">${Plural.count(details.routineChangeCount, "routine change")} needed no approval.
        The complete list is in routine-changes.csv.</p>
      <@dataTable details.routineChanges/>
    </#if>
  </article>
</#macro>

<#macro stateMark state>
  <span class="mark ${state.style}"><span aria-hidden="true">${state.sign}</span> ${state.label}</span> <#rt>
</#macro>

<#macro note text>
  <#if text != "">
    <p class="soft">${text}</p>
  </#if>
</#macro>
