<#-- Each check's results, rationale and fix. -->

<#-- The number of cases that a group shows before the rest are collapsed. -->
<#assign expandedCases = 3>

<#-- Evidence is omitted from a large page, so that a mobile browser can still open it. -->
<#function hasRoom>
  <#return (progress.characters < 12000000)>
</#function>

<#function messageOf finding>
  <#return cut(finding.message, hasRoom()?then(1000, 200))>
</#function>

<#macro findingsSection>
  <#assign fixOptions = page.fixOptions>
  <@section "findings", "Findings">
    <p id="none" hidden>No findings match the filter.</p>
    <#list findings.checks as check>
      <#if !check.isPassedOrSkipped()><@openCheck check/></#if>
    <#else>
      <p>No findings.</p>
    </#list>
    <#local passing = findings.checks?filter(check -> check.isPassedOrSkipped())>
    <#list passing>
      <details class="fold quiet passing" open><summary>${count(passing?size, "check")} passed or skipped</summary>
        <@scrolling "Passed checks", ["Check", "Result", "Nodes"]>
          <#items as check><@passedCheck check/></#items>
        </@scrolling>
      </details>
    </#list>
  </@section>
</#macro>

<#-- One row for each distinct message. -->
<#macro passedCheck check>
  <tbody class="check" id="c${anchors[check.id]}" tabindex="-1" data-area="${check.area}">
    <#list check.groups as group>
      <#local finding = group.finding>
      <tr class="group case" id="f${group.cases?first.number}" tabindex="-1" data-status="${finding.status.label}" data-severity="${finding.severity.label}">
        <#if group?is_first>
          <th scope="rowgroup" rowspan="${check.groups?size}"><span class="heading">${cut(check.title, 300)}</span> <code>${cut(check.id, 300)}</code></th>
        </#if>
        <td>
          <span class="mark ${group.mark.style}"><span aria-hidden="true">${group.mark.symbol}</span><#if finding.reason??> ${finding.reason.label}</#if></span>
          <span class="message">${messageOf(finding)}</span>
          <#if finding.evidence?has_content && hasRoom()><@observed group.cases/></#if>
        </td>
        <td class="where"><@names group.places, 6/></td>
      </tr>
    </#list>
  </tbody>
</#macro>

<#-- The evidence of a pass. If it differs between nodes, each version names its nodes. -->
<#macro observed cases>
  <ul class="code">
    <#list cases[0..*expandedCases] as case>
      <#list case.finding.evidence as line>
        <li><#if (cases?size > 1)><@names case.places, 6/>: </#if>${cut(line, 400)}</li>
      </#list>
    </#list>
    <#if (cases?size > expandedCases) || cases?last.approximate>
      <li>The values differ on other nodes. See the JSON report.</li>
    </#if>
  </ul>
</#macro>

<#macro openCheck check>
  <#local worst = check.groups?first.finding  hasPage = findings.pages[check.id]??>
  <article class="check" id="c${anchors[check.id]}" tabindex="-1" data-area="${check.area}">
    <h3 class="heading"><#if worst.status == Status.FAIL><@severityBadge worst.severity/></#if>${cut(findings.heading(check), 300)}</h3>
    <p class="soft"><code>${cut(check.id, 300)}</code>
      <#list statuses?filter(status -> (check.count(status) > 0)) as status>
        <span class="tally"><span aria-hidden="true">${ResultMark.of(status, worst.severity).symbol}</span> ${status.label} ${grouped(check.count(status))}</span>
      </#list>
    </p>
    <#if worst.failing && !worst.undetermined && hasPage>
      <p class="soft">Requirement: ${cut(check.title, 300)}</p>
    </#if>
    <#list check.groups?filter(group -> !group.isPassedOrSkipped()) as group><@findingGroup group/></#list>
    <#list check.groups?filter(group -> group.isPassedOrSkipped())>
      <#local passed = check.count(Status.PASS)  skipped = check.count(Status.SKIP)>
      <details class="fold quiet" open>
        <summary><#if passed == 0>Skipped: ${grouped(skipped)}<#else>Passed: ${grouped(passed)}<#if (skipped > 0)>; skipped: ${grouped(skipped)}</#if></#if></summary>
        <#items as group><@findingGroup group/></#items>
      </details>
    </#list>
    <#if hasPage><@rationale findings.pages[check.id]/></#if>
  </article>
</#macro>

<#macro rationale about>
  <details class="fold why" open><summary>Why it matters and how to fix it</summary>
    ${findings.rationale(about)?no_esc}
    <#if about.references?has_content>
      <h4>References</h4>
      <@bullets about.references/>
    </#if>
  </details>
</#macro>

<#macro findingGroup group>
  <#local finding = group.finding  mark = group.mark>
  <div class="group ${mark.style}" data-status="${finding.status.label}" data-severity="${finding.severity.label}">
    <h4>
      <span class="mark ${mark.style}"><span aria-hidden="true">${mark.symbol}</span> ${(finding.reason!finding.status).label}<#if finding.failing>, ${finding.severity.label}</#if></span>
      <span class="message">${messageOf(finding)}</span>
    </h4>
    <#if finding.waiver?? && finding.waiverExpired>
      <p class="waiver expired"><strong>Waiver expired.</strong> It was valid until <@waiverTerms finding.waiver/></p>
    </#if>
    <#list finding.basis.waivers as waiver>
      <p class="waiver">Waived until <@waiverTerms waiver/></p>
    </#list>
    <#list group.cases[0..*expandedCases] as case><@findingCase case, finding, case?is_first/></#list>
    <#if (group.cases?size > expandedCases)>
      <#local others = group.cases[expandedCases..]  places = 0>
      <#list others as case><#local places += case.places?size></#list>
      <details class="fold more" open><summary>${grouped(places)} more with the same finding but different values</summary>
        <#list others as case><@findingCase case, finding, false/></#list>
      </details>
    </#if>
  </div>
</#macro>

<#macro waiverTerms waiver>
  ${waiver.expires} by <bdi>${cut(waiver.owner, 300)}</bdi>: <span>${cut(waiver.reason, 1000)}</span><#t>
  <#if !waiver.isEntire()>${cut(" (only for ${waiver.extent})", 1000)}</#if><#t>
</#macro>

<#macro findingCase case reference isFirst>
  <#local finding = case.finding>
  <div class="case" id="f${case.number}" tabindex="-1">
    <p class="where"><@names case.places/></p>
    <#if case.approximate>
      <p class="soft">The values differ in each case. See the JSON report for details.</p>
    <#else>
      <#if finding.message != reference.message>
        <p>${messageOf(finding)}</p>
      </#if>
      <#if hasRoom()>
        <#local shown = findings.shown(finding, reference, isFirst)>
        <#if shown.hasAny><@caseDetails finding, shown/></#if>
      <#elseif finding.failing>
        <p class="soft">Details omitted to limit the file size. See the JSON report for the evidence and the fix.</p>
      </#if>
    </#if>
  </div>
</#macro>

<#macro caseDetails finding shown>
  <dl>
    <#if shown.expected>
      <dt>Expected</dt><dd>${finding.expected}</dd>
    </#if>
    <#if shown.actual>
      <dt>Actual</dt><dd>${finding.actual}</dd>
    </#if>
    <#if shown.evidence>
      <#local omitted = finding.evidence?size - 40>
      <dt>Evidence</dt>
      <dd><ul class="code">
        <#list finding.evidence[0..*40] as line><li>${cut(line, 400)}</li></#list>
        <#if (omitted > 0)>
          <li>and ${grouped(omitted)} more ${Plural.of(omitted, "line", "lines")}</li>
        </#if>
      </ul></dd>
    </#if>
    <#if shown.hasFix>
      <dt>Fix</dt>
      <dd>
        <#if shown.command>
          <p>To fix this automatically, run <code>holdfast fix --checks ${cut(finding.check, 300)}${cut(fixOptions, 1000)}</code></p>
        </#if>
        <#if finding.resolution?? && finding.resolution.name == "DECISION">
          <p>This needs a decision before holdfast can fix it<#if finding.refusal??>${cut(": " + finding.refusal, 1000)}<#else>.</#if></p>
        </#if>
        <#if shown.steps><@fixSteps finding/></#if>
      </dd>
    </#if>
  </dl>
</#macro>

<#-- Files come before the last step, which activates them. -->
<#macro fixSteps finding>
  <ol>
    <#list finding.steps[0..*40] as advice>
      <#list advice?is_last?then(finding.files, []) as file>
        <li>Write <code>${cut(file.path, 300)}</code>:<@fileContent file.content/></li>
      </#list>
      <#local step = advice.layout  hasBoth = step.instruction != "" && step.command != "">
      <li class="step">${block(step.instruction + hasBoth?then(": ", ""), 1000)}<#if step.command != ""><code>${block(step.command, 1000)}</code></#if></li>
    </#list>
  </ol>
</#macro>
