<#-- The recent runs of a series, as two small charts and as a table. -->

<#-- The plot area inside the view box of a chart. -->
<#assign plot = {"left": 44, "top": 12, "width": 584, "height": 124}>

<#macro trendSection>
  <#local runs = page.recentRuns>
  <@section "trend", "Trend">
    <p>The last ${count(runs?size, "scan")} in this series. The table lists the exact values.</p>
    <div class="charts"><#list page.charts as chart><@lineChart chart, runs/></#list></div>
    <details class="fold" open><summary>Data table</summary>
      <@table "Trend data", ["Started", "Run"],
          ["Nodes", "Unreachable", "Fail", "Critical", "High", "Waived", "Unknown", "Pass rate without unknown"]>
        <#list runs?reverse as point>
          <#local totals = point.counts>
          <tr>
            <th scope="row">${Html.utc(point.at, "yyyy-MM-dd HH:mm 'UTC'")}</th>
            <td><code>${cut(point.run, 100)}</code><#if point.run == run.id> (this run)</#if></td>
            <@numberCells [totals.nodes, totals.unreachable, totals.of(Status.FAIL), totals.of(Severity.CRITICAL),
                totals.of(Severity.HIGH), totals.of(Status.WAIVED), totals.of(Status.UNKNOWN)]/>
            <td class="n">${page.passRate(totals)!"–"}</td>
          </tr>
        </#list>
      </@table>
    </details>
  </@section>
</#macro>

<#function plotX point>
  <#return plot.left + point.time * plot.width>
</#function>

<#function plotY value chart>
  <#return plot.top + plot.height - plot.height * value / chart.top>
</#function>

<#macro lineChart chart runs>
  <#local from = Html.utc(runs?first.at, "yyyy-MM-dd")  to = Html.utc(runs?last.at, "yyyy-MM-dd")>
  <figure><figcaption>${chart.title}</figcaption>
    <svg viewBox="0 0 640 160" role="img" aria-label="${chart.title}, from ${from} to ${to}">
      <#list [0, chart.top / 2, chart.top] as value>
        <#local y = plotY(value, chart)>
        <line class="grid" x1="${plot.left}" x2="632" y1="${tenths(y)}" y2="${tenths(y)}"/>
        <text x="${plot.left - 6}" y="${tenths(y + 4)}" text-anchor="end">${value}${chart.unit}</text>
      </#list>
      <text x="${plot.left}" y="154">${from}</text>
      <text x="632" y="154" text-anchor="end">${to}</text>
      <#list chart.lines as line>
        <polyline class="${line.style}" points="<#list line.points as point>${tenths(plotX(point))},${tenths(plotY(point.value, chart))}<#sep> </#list>"/>
        <#list (runs?size > 40)?then([], line.points) as point>
          <circle class="${line.style}" cx="${tenths(plotX(point))}" cy="${tenths(plotY(point.value, chart))}" r="3"/>
        </#list>
      </#list>
    </svg>
    <#if (chart.lines?size > 1)>
      <p class="legend">
        <#list chart.lines as line>
          <span class="key"><svg class="sample" viewBox="0 0 28 8" aria-hidden="true"><polyline class="${line.style}" points="0,4 28,4"/></svg> ${line.label}</span>
        </#list>
      </p>
    </#if>
  </figure>
</#macro>
