<#-- The results by the controls of frameworks, and by the sources that the checks cite. -->

<#macro scoreParagraph assessment maxNames>
  <#local titles = assessment.versions?map(version -> version.framework.title)>
  <p><strong>Score for ${titles?join(" and ", assessment.family)}:</strong> ${assessment.summary}.
    <#list assessment.gaps(maxNames) as gap>
      ${cut(gap[0]?upper_case + gap[1..], 100000)}.
    </#list>
  </p>
</#macro>

<#macro complianceSection>
  <@section "compliance", "Results by control">
    <p class="soft">A score is the share of passed controls among those that passed, failed or are unknown.
      Deviations, waivers and controls that need a review do not count.</p>
    <#list compliance.assessments as assessment>
      <@scoreParagraph assessment, 1000000/>
      <#list assessment.versions as version><@frameworkVersion assessment, version/></#list>
    </#list>
  </@section>
</#macro>

<#macro frameworkVersion assessment version>
  <#local
    framework = version.framework
    sections = version.sections
    countColumns = compliance.counted?map(status -> status.displayName?cap_first) + ["Other"]>
  <h3>${framework.title}: ${version.score.text(assessment.isPartial())}</h3>
  <p class="soft">${framework.notice}</p>
  <p>Controls by section. Each counts once, with its worst result on any node.
    Other means partly checked, manual, not checked or skipped.</p>
  <@table "${framework.name} by section", ["Section"], countColumns>
    <#list sections as name, results>
      <tr><th scope="row">${cut(name, 200)}</th><@scoreCells compliance.sectionScore(results)/></tr>
    </#list>
  </@table>
  <details class="fold controls" open><summary>Scores of ${count(version.nodes?size, "node")}</summary>
    <@table "${framework.name} by node", ["Node", "Score"], countColumns>
      <#list compliance.nodeScores(version) as node>
        <tr><th scope="row">${cut(node.name, 200)}</th><td>${assessment.text(node.score)}</td><@scoreCells node.score/></tr>
      </#list>
    </@table>
  </details>
  <@acceptedControls framework, "Deviations", compliance.deviations(version)/>
  <@acceptedControls framework, "Waived controls", compliance.waived(version)/>
  <details class="fold controls" open><summary>All ${count(framework.controls?size, "control")}</summary>
    <@table "${framework.name} by control", ["Control", "Topic", "Result", "Checks"]>
      <#list sections as name, results>
        <#list results as result><@controlRow version, result/></#list>
      </#list>
    </@table>
  </details>
</#macro>

<#macro scoreCells score>
  <#list compliance.counted as status>
    <td class="n<#if status.name == "FAIL" && (score.count(status) > 0)> f</#if>">${grouped(score.count(status))}</td><#t>
  </#list>
  <@numberCells [score.other]/>
</#macro>

<#macro acceptedControls framework title all>
  <#list all>
    <details class="fold controls" open><summary>${title}: ${compliance.controlCount(all)}</summary>
      <@table "${framework.name}: ${title}", ["Control", "Topic", "Reason", "Nodes"]>
        <#items as accepted>
          <tr>
            <th scope="row">${cut(accepted.control.number, 200)}</th>
            <td>${accepted.control.title}</td>
            <td>${accepted.reason}</td>
            <td>${Plural.list(accepted.nodes, 24)}</td>
          </tr>
        </#items>
      </@table>
    </details>
  </#list>
</#macro>

<#macro controlRow version result>
  <#local control = result.control  results = result.score.statuses>
  <tr>
    <th scope="row">${cut(control.number, 200)}</th>
    <td>${control.title}<#if control.reason != ""><br><small>${control.reason}</small></#if></td>
    <td>
      <#list results as status>
        <div><@controlMark status/><#if (results?size > 1)> ${Plural.list(version.nodesWith(result, status), 24)}</#if></div>
      </#list>
    </td>
    <td><#list control.checks as id><div><@checkLink id, id/></div></#list></td>
  </tr>
</#macro>

<#-- The section for a framework without a score. -->
<#macro evidenceSection framework>
  <@section "evidence-${framework.name}", "Evidence for ${framework.title}">
    <p class="soft">${framework.notice}</p>
    <@table framework.name, ["Control", "Topic", "Checks, with their worst result"]>
      <#list compliance.evidence(framework) as evidence>
        <tr>
          <th scope="row">${cut(evidence.control.number, 200)}</th>
          <td>${evidence.control.title}<br><small>${evidence.control.reason}</small></td>
          <td>
            <#-- A title states the wanted state, so it must never appear without its result. -->
            <#list evidence.checks as status, ids>
              <#list ids as id>
                <div><@controlMark status/> <@checkLink id, (findings.checks[anchors[id]].title)!id/></div>
              </#list>
            </#list>
          </td>
        </tr>
      </#list>
    </@table>
    <p>${compliance.uncovered(framework)}: ${cut(compliance.uncoveredNumbers(framework)?join(", "), 100000)}.</p>
  </@section>
</#macro>

<#macro controlMark status>
  <span class="mark ${ResultMark.ofControl(status).style}">${status.displayName}</span><#t>
</#macro>

<#macro checkLink id text>
  <#if anchors[id]??><a href="#c${anchors[id]}">${cut(text, 300)}</a><#else>${cut(text, 300)}</#if><#t>
</#macro>

<#macro referencesSection>
  <@section "references", "Results by reference">
    <#list page.references>
      <p>Results are grouped by the source of each requirement.
        Requirements that no check covers are not listed, so this report does not certify compliance.</p>
      <#items as source><@referenceTable source/></#items>
    <#else>
      <p>None of the checks in this run cite a source.</p>
    </#list>
  </@section>
</#macro>

<#macro referenceTable source>
  <#local passed = source.checks?filter(check -> check.isPassedOrSkipped())>
  <details class="source" open>
    <summary><h3>${source.name}</h3>
      <span class="soft">${count(source.sections?size, "section")}, ${grouped(passed?size)} of ${count(source.checks?size, "check")} passed or skipped</span></summary>
    <@table source.name, ["Section", "Check"], ["Fail", "Pass", "Unknown", "Waived"]>
      <#list source.sections as name, checks>
        <#list checks as id, check>
          <#local fails = check.count(Status.FAIL)>
          <tr>
            <#if id?is_first>
              <th scope="rowgroup" rowspan="${checks?size}">${(name == "")?then("General", name)}</th>
            </#if>
            <td><a href="#c${anchors[id]}">${id}</a></td>
            <#if (fails > 0)><td class="n f">✗ ${grouped(fails)}</td><#else><td class="n">0</td></#if>
            <@numberCells [check.count(Status.PASS), check.count(Status.UNKNOWN), check.count(Status.WAIVED)]/>
          </tr>
        </#list>
      </#list>
    </@table>
  </details>
</#macro>
