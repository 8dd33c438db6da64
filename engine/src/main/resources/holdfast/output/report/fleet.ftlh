<#-- The nodes, groups and clusters of a run. -->

<#macro unreachableSection>
  <#if run.nodes?filter(node -> node.error??)?has_content>
    <@section "silent", "Nodes that could not be checked">
      <ul class="silent">
        <#list run.nodes as node>
          <#if node.error??>
            <li class="case" id="n${node?index}" tabindex="-1" data-status="unknown">
              <span class="mark u" aria-hidden="true">?</span> <strong class="where"><bdi>${cut(node.name, 200)}</bdi></strong>
              ${node.state.label} (${node.error.phase.label} phase): <span>${node.error.message}</span>
            </li>
          </#if>
        </#list>
      </ul>
    </@section>
  </#if>
</#macro>

<#macro groupsSection>
  <@section "groups", "Inventory groups">
    <@table "Results by group", ["Group", "Nodes"], ["Nodes not checked", "Pass", "Fail", "Unknown", "Waived"],
        ["Failed checks, most severe first"]>
      <#list groups as group>
        <#local totals = group.results.counts  failed = group.failedChecks>
        <tr>
          <th scope="row">${cut(group.name, 200)}</th>
          <td>${Plural.list(group.nodes, 10)}</td>
          <@numberCells [group.results.unread?size, totals.of(Status.PASS), totals.of(Status.FAIL),
              totals.of(Status.UNKNOWN), totals.of(Status.WAIVED)]/>
          <td><#if failed?has_content>${Plural.list(failed, 20)}<#else>none</#if></td>
        </tr>
      </#list>
    </@table>
  </@section>
</#macro>

<#macro fleetSection>
  <@section "fleet", "Clusters and nodes">
    <#list run.clusters>
      <ul>
        <#items as cluster>
          <li><strong>${cluster.name}</strong>: <#if cluster.count??><@quorum cluster.count/><#else>quorum status unknown</#if></li>
        </#items>
      </ul>
    </#list>
    <details class="fold" open><summary>${count(run.nodes?size, "node")}</summary>
      <@table "Nodes", ["Node", "Address", "Cluster", "State", "System", "Proxmox VE", "Kernel"], ["Fail"]>
        <#list run.nodes as node>
          <#local isOtherSystem = node.facts?? && !node.facts.isProxmox()>
          <tr>
            <th scope="row">${cut(node.name, 200)}</th>
            <td>${cut(node.address, 200)}</td>
            <td>${cut(node.cluster!"", 200)}</td>
            <td>${node.state.label}</td>
            <td>${cut((node.facts.os)!"", 200)}</td>
            <td>${cut((node.facts.pveVersion)!isOtherSystem?then("not installed", ""), 200)}</td>
            <td>${cut((node.facts.kernel)!"", 200)}</td>
            <@numberCells [page.failures(node)]/>
          </tr>
        </#list>
      </@table>
    </details>
  </@section>
</#macro>

<#macro quorum votes>
  ${votes.quorate?then("quorate", "not quorate")}, ${grouped(votes.votes)} of ${count(votes.expected, "vote")},
  <#if (votes.margin >= 0)>can lose ${count(votes.margin, "vote")}<#else>${count(-votes.margin, "vote")} short of quorum</#if>
</#macro>

<#macro discoverySection found>
  <@section "discovery", "Inventory and clusters">
    <#if found.differs || found.unknown?has_content>
      <ul>
        <#list found.missing as member>
          <li><strong>${cut(member.member, 200)}</strong>:
            member of cluster ${member.cluster}<#if member.addresses?has_content> at ${member.addresses?join(", ")}</#if>,
            but missing from the inventory (reported by ${member.reportedBy?join(", ")})</li>
        </#list>
        <#list found.notInCluster as host>
          <li><strong>${cut(host.host, 200)}</strong>: ${host.message}</li>
        </#list>
        <#list found.unknown as host>
          <li><strong>${cut(host.host, 200)}</strong>: cluster membership could not be determined: ${host.why}</li>
        </#list>
      </ul>
    <#elseif found.clusters == 0>
      <p>No cluster was read, so the inventory could not be compared with cluster membership.</p>
    <#else>
      <p>The inventory includes every member of ${count(found.clusters, "cluster")}.</p>
    </#if>
  </@section>
</#macro>
