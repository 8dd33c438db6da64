<#-- The access matrix. The page is an AccessPage. -->
<#include "layout.ftlh">
<@document "Access matrix">
  <h1>Access matrix</h1>
  <p>Collected at ${timestamp(page.run.queriedAt)} by holdfast ${page.version}.</p>
  <div class="bar">
    <label for="filter">Filter <input id="filter" type="search" autocomplete="off" spellcheck="false" placeholder="user, path, role or privilege"></label><#t>
    <output id="count" for="filter"></output>
  </div>
  <#list page.run.polled.unplaced as node, why>
    <p><strong>${node}</strong> is unreachable and is not a member of any reachable cluster: ${why}</p>
  </#list>
  <#list page.clusters as cluster>
    <section>
      <h2>${cluster.cluster.standalone?then("Node", "Cluster")} ${cluster.cluster.name}</h2>
      <#if page.error(cluster)??>
        <p>Permissions could not be read: ${page.error(cluster)}</p>
      <#else>
        <@bullets cluster.notes/>
        <@matrix cluster.matrix.rows, page.roles(cluster), "c${cluster?counter}r"/>
      </#if>
    </section>
  </#list>
</@document>

<#macro matrix rows roles idPrefix>
  <table class="rows">
    <thead><tr><#list ["Subject", "Path", "Role", "Source", "Privileges"] as column><th scope="col">${column}</th></#list></tr></thead>
    <tbody>
      <#list rows as row><@matrixRow row, roles[row.role], idPrefix/></#list>
    </tbody>
  </table>
  <details class="roles"><summary>Privileges by role</summary>
    <dl>
      <#list roles as name, role>
        <dt>${name}</dt><dd id="${idPrefix}${role.number}">${role.privileges?join(" ", "none")}</dd>
      </#list>
    </dl>
  </details>
</#macro>

<#macro matrixRow row role idPrefix>
  <#local
    isActive = row.state.name == "ACTIVE"
    hasAll = role.isFullyGranted(row)
    classes = isActive?then([], ["off"]) + row.administrative?then(["admin"], [])>
  <tr<#if classes?has_content> class="${classes?join(' ')}"</#if><#if hasAll> data-role="${idPrefix}${role.number}"</#if>><#t>
    <td class="id" data-label="Subject"><span>${row.subject}<#if !isActive> <span class="state">(${row.state.label})</span></#if></span></td><#t>
    <td class="path" data-label="Path">${row.path}</td><#t>
    <td class="role" data-label="Role">${row.role}</td><#t>
    <td data-label="Source">${row.origin}</td><#t>
    <td data-label="Privileges"><span><#if hasAll && row.privileges?has_content>all ${row.privileges?size}<#else>${row.privileges?join(" ", "none")}</#if></span></td><#t>
  </tr>
</#macro>
