<#include "layout.ftlh">
<@document page/>
