<#-- One small cell for each node and check. There can be 100,000 of them, so optional end tags and quotes are omitted. -->

<#macro heatMapSection>
  <section id="map" class="${map.hasNodesAsRows?then('tall', 'broad')}" aria-labelledby="map-h">
    <h2 id="map-h" tabindex="-1">Heat map</h2>
    <p class="legend">
      <#list ResultMark.values() as mark>
        <span class="key"><span class="mark ${mark.style}" aria-hidden="true">${mark.symbol}</span> ${mark.legend}</span>
      </#list>
    </p>
    <#if map.areas?has_content>
      <#local nodes = map.worstNodes>
      <#if (nodes?size < run.nodes?size)>
        <p>The map shows the ${grouped(nodes?size)} most affected of ${grouped(run.nodes?size)} nodes. The CSV report has all results.</p>
      </#if>
      <p class="skipper"><a class="skip" href="#findings">Skip the heat map</a></p>
      <div class="scroll map" role="region" tabindex="0" aria-labelledby="map-h">
        <table class="grid" data-nodes="${map.hasNodesAsRows?then('rows', 'columns')}">
          <#if map.hasNodesAsRows><@nodesAsRows nodes/><#else><@nodesAsColumns/></#if>
        </table>
      </div>
    <#else>
      <p>This run has no findings.</p>
    </#if>
  </section>
</#macro>

<#macro nodesAsColumns>
  <thead><tr><th scope="col">Check<#list run.nodes as node><th scope="col" class="axis"><span>${cut(node.name, 200)}</span></#list></thead>
  <#list map.areas as area, columns>
    <tbody data-area="${area}">
      <tr class="area"><th scope="rowgroup" colspan="${run.nodes?size + 1}">${cut(area, 100)}
      <#list columns as column>
        <tr><th scope="row"><@columnName column, column.check/><#if column.title != ""> <small>${cut(column.title, 200)}</small></#if><#t>
        <@mapCells map.cellsOfCheck(column)/>
      </#list>
    </tbody>
  </#list>
</#macro>

<#macro nodesAsRows nodes>
  <thead>
    <#-- This row only sets the column widths. -->
    <tr class="ruler" aria-hidden="true"><td><#list map.areas as area, columns><#list columns as column><td></#list></#list>
    <tr class="areas"><td><#t>
      <#list map.areas as area, columns>
        <th scope="colgroup" colspan="${columns?size}" title="${cut(area, 100)}"><span>${cut(area, 100)}</span><#t>
      </#list>
    <tr class="checks"><th scope="col">Node<#t>
      <#list map.areas as area, columns>
        <#list columns as column>
          <th scope="col" class="axis" data-area="${area}"><span><@columnName column, column.check?remove_beginning(area + ".")/></span><#t>
        </#list>
      </#list>
    <tr class="sums"><th scope="row">Failures<#t>
      <#list map.areas as area, columns>
        <#list columns?map(column -> map.failures(column)) as failures><td><#if (failures > 0)>${failures}</#if></#list><#t>
      </#list>
  </thead>
  <tbody>
    <#list nodes as node>
      <tr><th scope="row">${cut(run.nodes[node].name, 200)}<@mapCells map.cellsOfNode(node)/>
    </#list>
  </tbody>
</#macro>

<#-- A check that was selected only for unreachable nodes has no finding to link to. -->
<#macro columnName column text>
  <#local title = cut("${column.check} (${column.severity.label}): ${column.title}", 300)>
  <#if anchors[column.check]??>
    <a href="#c${anchors[column.check]}" title="${title}">${cut(text, 100)}</a><#t>
  <#else>
    <span title="${title}">${cut(text, 100)}</span><#t>
  </#if>
</#macro>

<#macro mapCells row>
  <#list row as equal>
    <#local cell = equal.cell>
    <#local markup>
      <#if cell.target != "">
        <td><a class=${cell.style} href=#${cell.target}>${cell.status}</a><#t>
      <#elseif cell.style != "">
        <td class=${cell.style}>${cell.status}<#t>
      <#else>
        <td><#t>
      </#if>
    </#local>
    <#list 1..equal.count as _>${markup}</#list><#t>
  </#list>
</#macro>
