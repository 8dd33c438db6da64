<#-- The opening of the report, for readers who are not operators: the next actions, the state and the trend. -->

<#function headline>
  <#local
    fails = counts.of(Status.FAIL)
    unknown = counts.of(Status.UNKNOWN)
    waived = summary.acceptedResults
    nodes = count(run.nodes?size, "node")
    unchecked = (summary.uncheckedNodes == 0)?then("", "; ${grouped(summary.uncheckedNodes)} of ${nodes} could not be checked")>
  <#if (fails > 0)>
    <#local
      places = (summary.failingNodes == 0)?then([], ["${grouped(summary.failingNodes)} of ${nodes}"])
        + (summary.failingClusters == 0)?then([], [count(summary.failingClusters, "cluster")])
      worst = severities?filter(severity -> (counts.of(severity) > 0))?first
      unknowns = (unknown == 0)?then("", "; " + count(unknown, "unknown result"))>
    <#return "${count(fails, 'failure')} on ${places?join(' and ')} (highest severity: ${worst.label})${unknowns}${unchecked}">
  <#elseif (unknown > 0)>
    <#return "No failures detected, but ${count(unknown, 'result')} could not be determined${unchecked}">
  <#elseif unchecked != "">
    <#return "No failures detected${unchecked}">
  <#elseif (waived > 0)>
    <#return "No open failures; ${grouped(waived)} waived">
  </#if>
  <#return "All applicable checks passed">
</#function>

<#macro header>
  <#local isUnsure = (counts.of(Status.UNKNOWN) > 0) || run.missing?has_content>
  <header>
    <p class="brand">${cut(reported.heading.organisation!"holdfast ${run.command}", 200)}</p>
    <#if title != "">
      <p class="title">${cut(title, 400)}</p>
    </#if>
    <h1 class="verdict <#if (counts.of(Status.FAIL) > 0)>bad<#elseif isUnsure>unsure<#else>good</#if>">${headline()}</h1>
    <#if (counts.expired > 0)>
      <p class="alarm"><strong>${count(counts.expired, "failure")} ${Plural.of(counts.expired, "has", "have")} an expired waiver.</strong>
        When a waiver expires, the finding counts as a failure again. <a href="#waivers">View waivers</a></p>
    </#if>
    <div class="summary">
      <@nextActions/>
      <@acceptedRisks/>
      <@stateParagraph/>
      <@trendParagraph/>
      <#list compliance.assessments as assessment><@scoreParagraph assessment, 3/></#list>
    </div>
    <@totals/>
    <@facts/>
  </header>
</#macro>

<#macro nextActions>
  <#local actions = summary.actions  unknown = counts.of(Status.UNKNOWN)  limit = 8>
  <p><strong>What to do.</strong>
    <#if run.missing?has_content>
      Restore access to ${Plural.list(run.missing, 3)}, which could not be checked.
    <#elseif (unknown > 0)>
      Investigate ${Plural.count(unknown, "unknown result")}.
    <#elseif !actions?has_content && (counts.of(Status.WAIVED) > 0)>
      Resolve each accepted risk before its last day, or accept it again.
    <#elseif !actions?has_content>
      Nothing.
    </#if>
    <#if (actions?size > limit)>
      Resolve ${actions?size} problems, these ${limit} first:
    <#elseif actions?has_content>
      Resolve ${Plural.count(actions?size, "problem")}:
    </#if>
  </p>
  <#list actions[0..*limit]>
    <table class="cards actions">
      <thead><tr><th scope="col">Severity</th><th scope="col">Problem</th><th scope="col">Where</th><th scope="col">Resolution</th></tr></thead>
      <tbody>
        <#items as action>
          <tr>
            <td><@severityBadge action.worst.severity/></td>
            <td><a href="#c${anchors[action.worst.check]}">${cut(summary.problem(action), 300)}</a></td>
            <td>${cut(Plural.list(action.subjects, 3), 300)}</td>
            <td><#list action.resolutions as resolution>${resolution.displayName}<#sep>, </#list></td>
          </tr>
        </#items>
      </tbody>
    </table>
  </#list>
</#macro>

<#macro acceptedRisks>
  <#local risks = summary.risks  limit = 20>
  <#if risks?has_content>
    <p><strong>Accepted risks.</strong> These are not resolved. Each counts as open again after its last day.
      <#if (risks?size > limit)>These are the worst ${limit} of ${grouped(risks?size)}, and the <a href="#findings">findings</a> have all.</#if></p>
    <@riskTable risks[0..*limit]/>
  </#if>
</#macro>

<#macro stateParagraph>
  <#local
    compliant = summary.compliantNodes
    unknown = counts.of(Status.UNKNOWN)
    waived = summary.acceptedResults
    exempted = summary.exemptedChecks>
  <p><strong>State.</strong>
    ${grouped(compliant)} of ${Plural.count(run.nodes?size, "node")} ${Plural.of(compliant, "complies", "comply")} with the policy.
    <#if (unknown > 0)>
      ${Plural.count(unknown, "result is unknown", "results are unknown")}, so there may be further failures.
    </#if>
    <#if (waived > 0)>
      ${Plural.count(waived, "finding is", "findings are")} accepted for a limited time.
    </#if>
    <#if (exempted > 0)>
      ${Plural.count(exempted, "check depends", "checks depend")} on an exemption in the policy.
    </#if>
  </p>
</#macro>

<#macro trendParagraph>
  <#local earlier = summary.earlierScans>
  <p><strong>Trend.</strong>
    <#if earlier?has_content>
      <#local
        now = counts.of(Status.FAIL)
        before = earlier?last.counts.of(Status.FAIL)
        unknown = counts.of(Status.UNKNOWN)
        unknownBefore = earlier?last.counts.of(Status.UNKNOWN)>
      ${Plural.count(now, "open failure")},
      <#if now == before>the same as<#else>${(now < before)?then("down", "up")} from ${grouped(before)}</#if> in the previous scan<#t>
      <#if (earlier?size > 1)> (${grouped(earlier?first.counts.of(Status.FAIL))} on ${Html.utc(earlier?first.at, "yyyy-MM-dd")})</#if>.
      <#if (unknown + unknownBefore > 0)>
        Unknown results: ${grouped(unknown)} now, and ${grouped(unknownBefore)} in the previous scan.
      </#if>
    <#else>
      There is no earlier scan of these nodes.
    </#if>
  </p>
</#macro>

<#macro totals>
  <#local unknown = counts.of(Status.UNKNOWN)>
  <ul class="numbers">
    <@total run.nodes?size, Plural.of(run.nodes?size, "node", "nodes")/>
    <@total summary.uncheckedNodes, Plural.of(summary.uncheckedNodes, "node not checked", "nodes not checked"), "u"/>
    <li class="p"><b>${grouped(counts.of(Status.PASS))}</b> passed</li>
    <#list severities as severity>
      <@total counts.of(severity), "failed, ${severity.label}", ResultMark.ofFailure(severity).style/>
    </#list>
    <@total unknown, "unknown", "u"/>
    <@total summary.acceptedResults, "waived", "w"/>
    <#list summary.skips as reason, skips><@total skips, reason/></#list>
  </ul>
  <p class="soft">${count(counts.beforeWaivers, "failure")} before waivers, ${grouped(counts.of(Status.FAIL))} after;
    <#if page.passRate(counts)??>
      ${page.passRate(counts)} of evaluated checks passed<#if (unknown > 0)>, not counting ${count(unknown, "unknown result")}</#if>.
      <#if compliance.assessments?has_content>
        This pass rate counts every check of the scan. A framework's score counts only its controls, so the two can differ.
      </#if>
    <#else>
      no checks could be evaluated.
    </#if>
  </p>
</#macro>

<#-- Zero counts are shown on large screens but hidden in print and on phones. -->
<#macro total number what class="">
  <li<#if number == 0> class="none"<#elseif class != ""> class="${class}"</#if>><b>${grouped(number)}</b> ${what}</li>
</#macro>

<#macro facts>
  <#local context = run.context>
  <dl class="facts">
    <div><dt>Started</dt><dd><@timeElement run.startedAt/></dd></div>
    <div><dt>Duration</dt><dd>${tenths(page.seconds)} s</dd></div>
    <div><dt>Run by</dt><dd><bdi>${context.operator}</bdi> on <bdi>${context.controller}</bdi></dd></div>
    <#if context.by.commit??>
      <div><dt>Commit</dt><dd><code title="${context.by.commit}">${context.by.shortCommit}</code></dd></div>
    </#if>
    <#if context.by.job??>
      <div><dt>Job</dt><dd><a href="${context.by.job}" rel="noreferrer">${context.by.job}</a></dd></div>
    </#if>
    <div><dt>Inventory</dt><dd>${context.inventory?join(", ")}</dd></div>
    <div><dt>Scope</dt><dd>${(context.limit == "")?then("all nodes", context.limit)}</dd></div>
    <div><dt>Run ID</dt><dd><code>${cut(run.id, 300)}</code></dd></div>
    <div><dt>Policy</dt><dd>
      <#list context.policy.profiles as profile>${profile} profile, </#list>
      <code title="${cut(context.policyDigest, 200)}">${cut(context.policyDigest, 13)}</code>
    </dd></div>
    <div><dt>Version</dt><dd>${context.version}</dd></div>
  </dl>
</#macro>
