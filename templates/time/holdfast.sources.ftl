<#-- chronyd reads this directory at startup and on "chronyc reload sources". Other sources remain in use. -->
# Written by holdfast for the check time.synchronized.
<#list servers as server>
server ${server} iburst
</#list>
