<#-- The tables of the archive. On a phone, each row is shown as a card. -->

<#macro cards name columns>
  <div class="cards"><@table name, columns><#nested></@table></div>
</#macro>

<#-- A table that is also a CSV file. Only its last rows are printed. -->
<#macro fileTable heading data>
  <#local printed = 25>
  <h3>${heading}</h3>
  <p class="soft"><#nested> <a href="${data.file}">${data.file}</a></p>
  <#if (data.rows?size > printed)>
    <p class="printed">These are the last ${printed} of ${grouped(data.rows?size)} rows.</p>
  </#if>
  <@dataTable data, data.rows?size - printed/>
</#macro>

<#macro dataTable data firstPrinted=0>
  <#list data.rows>
    <@cards data.name, data.columns>
      <#items as row>
        <tr<#if (row?index < firstPrinted)> class="unprinted"</#if>><#list data.columns as column><@cell column, row[column?index]/></#list></tr>
      </#items>
    </@cards>
  <#else>
    <p>None.</p>
  </#list>
</#macro>

<#-- The first line of the text is the main item, and the others are details. -->
<#macro cell column text>
  <#local lines = text?remove_ending("\n")?split("\n")>
  <td data-label="${column}"<#if isUnbroken(lines?first)> class="day"</#if>>${lines?first}<#t>
    <#list lines[1..] as line><small<#if isUnbroken(line)> class="day"</#if>>${line}</small></#list><#t>
  </td><#t>
</#macro>

<#-- A date or a run ID. -->
<#function isUnbroken text>
  <#return text?matches(r"\d{4}-\d\d-\d\d|\d{8}T\d{6}Z-\w+")>
</#function>
