<#--
  The frame and the parts that all pages share. Every printed value is sanitized, cut at 4,000 characters and escaped.
  Indentation is removed, but a line break between inline elements is a space. End a line with <#t> to omit it.
-->

<#macro document title>
  <!DOCTYPE html>
  <html lang="en">
  <head>
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'sha256-${style.digest}'; script-src 'sha256-${script.digest}'; base-uri 'none'; form-action 'none'">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="color-scheme" content="light dark">
    <meta name="referrer" content="no-referrer">
    <title>${title}</title>
    <style>${style.text?no_esc}</style>
  </head>
  <body>
    <#nested>
    <#if script.text != "">
      <script>${script.text?no_esc}</script>
    </#if>
  </body>
  </html>
</#macro>

<#-- One line with another limit than the default. -->
<#function cut text limit>
  <#return Clean.line(text, limit)?esc>
</#function>

<#-- Keeps line breaks and tabs. Browsers drop a line break that directly follows <pre>. -->
<#function block text limit>
  <#return Clean.block(text, limit)?esc>
</#function>

<#function grouped number>
  <#return number?string(",##0")>
</#function>

<#function count number noun>
  <#return grouped(number) + " " + Plural.of(number, noun, noun + "s")>
</#function>

<#function tenths number>
  <#return number?string("0.0;; roundingMode=halfUp")>
</#function>

<#function timestamp at>
  <#return Html.utc(at, "yyyy-MM-dd'T'HH:mm:ss'Z'")>
</#function>

<#macro section id title>
  <section id="${id}" aria-labelledby="${id}-h">
    <h2 id="${id}-h" tabindex="-1">${title}</h2>
    <#nested>
  </section>
</#macro>

<#macro link id text>
  <li><a href="#${id}">${text}</a></li>
</#macro>

<#macro bullets texts>
  <#list texts>
    <ul><#items as text><li>${text}</li></#items></ul>
  </#list>
</#macro>

<#-- A table in its own box, which the keyboard can scroll. The columns with numbers are aligned to the right. -->
<#macro scrolling name columns numberColumns=[] lastColumns=[]>
  <div class="scroll" role="region" tabindex="0" aria-label="${cut(name, 200)}"><table>
    <thead><tr>
      <#list columns as column><th scope="col">${column}</th></#list>
      <#list numberColumns as column><th scope="col" class="n">${column}</th></#list>
      <#list lastColumns as column><th scope="col">${column}</th></#list>
    </tr></thead>
    <#nested>
  </table></div>
</#macro>

<#macro table name columns numberColumns=[] lastColumns=[]>
  <@scrolling name, columns, numberColumns, lastColumns><tbody><#nested></tbody></@scrolling>
</#macro>

<#macro numberCells numbers>
  <#list numbers as number><td class="n">${grouped(number)}</td></#list>
</#macro>

<#macro severityBadge severity>
  <span class="severity ${ResultMark.ofFailure(severity).style}">${severity.label}</span> <#rt>
</#macro>

<#-- Node and cluster names, each isolated from the text direction of the others. -->
<#macro names places limit=100>
  <#list places[0..*limit] as place><bdi>${cut(place.label, 200)}</bdi><#sep>, </#list><#t>
  <#if (places?size > limit)> and ${grouped(places?size - limit)} more</#if><#t>
</#macro>
