<#--
  The charts of the archive. Shapes differ as well as colors, for black-and-white printing.
  Horizontal positions are percentages, so that labels keep their size on a narrow screen.
-->

<#assign
  dayStyles = {"COMPLETE": "scanned", "PARTIAL": "partly", "LOST": "unscanned", "NONE": "unscanned"}
  daySigns = {"COMPLETE": "•", "PARTIAL": "/", "LOST": "?", "NONE": "–"}
  stripHeights = {"failed": 12, "waived": 9, "unknown": 6, "exempted": 9, "passed": 3, "skipped": 1}>

<#function percent number>
  <#return number?string("0.00;; roundingMode=halfUp") + "%">
</#function>

<#macro chart name height>
  <div class="chart"><svg width="100%" height="${height}" role="img" aria-label="${name}"><#nested></svg></div>
</#macro>

<#macro axisLabel y text>
  <text x="-6" y="${y}" text-anchor="end">${text}</text>
</#macro>

<#-- One row for each month. -->
<#macro calendar>
  <#local days = charts.calendar  cellWidth = 100 / 31>
  <@chart "Scans by day", (days?last.month + 2) * 20>
    <#list [1, 5, 10, 15, 20, 25, 30] as number>
      <text x="${percent((number - 0.5) * cellWidth)}" y="14" text-anchor="middle">${number}</text>
    </#list>
    <#list days as day>
      <#local top = 20 * (1 + day.month)  left = (day.date.dayOfMonth - 1) * cellWidth>
      <#if day?is_first || day.date.dayOfMonth == 1><@axisLabel top + 14, day.date?keep_before_last("-")/></#if>
      <g class="${dayStyles[day.kind.name]}">
        <title>${day.date}: ${day.kind.label}</title>
        <rect x="${percent(left)}" y="${top}" width="2.9%" height="18"/>
        <text x="${percent(left + 1.45)}" y="${top + 13}" text-anchor="middle">${daySigns[day.kind.name]}</text>
      </g>
    </#list>
  </@chart>
  <p class="legend">
    <#list charts.dayCounts as kind, number>
      <span class="key"><span class="mark ${dayStyles[kind.name]}">${daySigns[kind.name]}</span> ${kind.label}: ${Plural.count(number, "day")}</span><#t>
    </#list>
  </p>
</#macro>

<#-- One bar for each day with a scan. -->
<#macro failureBars>
  <#-- A single day would fill the chart without a minimum width. -->
  <#local
    height = 140
    top = [4, (charts.mostFailures / 4)?ceiling * 4]?max
    width = [charts.shown.days, 14]?max
    daysPerLabel = (width / 3)?ceiling>
  <@chart "Open failures by day", height + 24>
    <#list 0..4 as line>
      <#local y = height - height * line / 4>
      <line class="grid" x2="100%" y1="${y}" y2="${y}"/>
      <@axisLabel y + 4, top * line / 4/>
    </#list>
    <#list charts.calendar as day>
      <#if day?index % daysPerLabel == 0>
        <svg x="${percent(100 * day?index / width)}" y="${height}"><line class="grid" y2="18"/><text x="3" y="18">${day.date}</text></svg>
      </#if>
    </#list>
    <svg height="${height}" viewBox="${charts.firstDay} 0 ${width} ${height}" preserveAspectRatio="none">
      <#-- A day without failures still differs from a day without a scan. -->
      <path class="bars" d="<#list charts.openFailures as bar>M${bar.day} ${height + 1}v-${tenths(1 + height * bar.failures / top)}h1V${height + 1}z</#list>"/>
    </svg>
  </@chart>
</#macro>

<#-- A check's worst result on each day. With one day, it would be one red bar for a fixed check and an open one alike. -->
<#macro strip stretches>
  <#if (charts.shown.days > 1)>
    <svg class="strip" viewBox="0 0 ${charts.shown.days} 12" preserveAspectRatio="none" aria-hidden="true"><#t>
      <#list stretches as stretch>
        <#local height = stripHeights[stretch.result]>
        <rect class="${stretch.result}" x="${stretch.start}" y="${12 - height}" width="${stretch.days.days}" height="${height}"><#t>
          <title>${stretch.days}: ${resultName(stretch.result)}</title><#t>
        </rect><#t>
      </#list>
    </svg><#t>
  </#if>
</#macro>

<#macro stripLegend>
  <#if (charts.shown.days > 1)>
    <p class="legend">
      <span>A strip shows each day's worst result, from ${charts.shown}. It is empty where the check did not run.</span><#t>
      <#list stripHeights as result, height>
        <span class="key"><svg class="swatch" viewBox="0 0 12 12" aria-hidden="true"><#t>
          <rect class="${result}" y="${12 - height}" width="12" height="${height}"/></svg> ${resultName(result)}</span><#t>
      </#list>
    </p>
  </#if>
</#macro>

<#function resultName result>
  <#return (result == "skipped")?then("no evidence", result)>
</#function>
