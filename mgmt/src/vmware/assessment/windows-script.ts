/**
 * The same for every VM: the guest knows its routes and name servers, which VMware reports only in part. It is ASCII,
 * because Windows PowerShell reads a file without a byte order mark in the code page of the system.
 */
export const WINDOWS_SCRIPT = String.raw`<#
.SYNOPSIS
Prepares Windows 8.1, Server 2012 R2 or later to leave VMware. This is a preview: try it with a test start.

.DESCRIPTION
Run it as an administrator before the VM is copied, and again whenever its addresses change. It enables the SATA
driver for booting, and records static addresses, routes, DNS servers and online disks. A scheduled task restores them
at the first start outside VMware, and writes restore.log in "Program Files\LimiQuantix Cutover".

.PARAMETER Remove
Deletes the scheduled task and what was recorded.
#>
#Requires -Version 4
#Requires -RunAsAdministrator
param([switch]$Restore, [switch]$Remove)

$ErrorActionPreference = 'Stop'
$taskName = 'LimiQuantix Cutover'
# The task runs as SYSTEM, so its files are where only administrators can write.
$folder = Join-Path $env:ProgramW6432 $taskName
$script = Join-Path $folder 'Prepare-Cutover.ps1'
$settingsFile = Join-Path $folder 'settings.xml'
$services = 'HKLM:\SYSTEM\CurrentControlSet\Services'

function Test-VMware { (Get-CimInstance Win32_ComputerSystem).Manufacturer -match 'VMware' }

function Enable-SataBoot {
  Set-ItemProperty "$services\storahci" -Name Start -Value 0
  if (Test-Path "$services\storahci\StartOverride") { Remove-Item "$services\storahci\StartOverride" }
}

# Both are stored on the disk, so they are the same on other hardware.
function Get-DiskId($disk) { "$($disk.Guid)$($disk.Signature)" }

function Get-AdapterSettings($adapter) {
  # The persistent store has only what was set by hand: neither leases nor the addresses of a failover cluster.
  $static = @{ InterfaceIndex = $adapter.ifIndex; PolicyStore = 'PersistentStore'; ErrorAction = 'SilentlyContinue' }
  $nameServers = foreach ($stack in 'Tcpip', 'Tcpip6') {
    $key = "$services\$stack\Parameters\Interfaces\$($adapter.InterfaceGuid)"
    (Get-ItemProperty $key -ErrorAction SilentlyContinue).NameServer -split '[, ]' | Where-Object { $_ }
  }
  @{
    Mac = $adapter.MacAddress
    Addresses = @(Get-NetIPAddress @static | Select-Object IPAddress, PrefixLength, SkipAsSource)
    Routes = @(Get-NetRoute @static | Select-Object DestinationPrefix, NextHop, RouteMetric)
    NameServers = @($nameServers)
  }
}

function Restore-Adapter($saved) {
  # Windows installs the driver of a new adapter while it starts.
  $deadline = (Get-Date).AddMinutes(5)
  while (-not ($adapter = Get-NetAdapter -Physical | Where-Object { $_.MacAddress -eq $saved.Mac -and $_.Status -ne 'Not Present' })) {
    if ((Get-Date) -gt $deadline) { throw "No network adapter has the MAC address $($saved.Mac)." }
    Start-Sleep -Seconds 2
  }
  $on = @{ InterfaceIndex = $adapter.ifIndex }
  if ($saved.Addresses | Where-Object { $_.IPAddress -notmatch ':' }) {
    Set-NetIPInterface @on -AddressFamily IPv4 -Dhcp Disabled
  }
  foreach ($address in $saved.Addresses) {
    if (Get-NetIPAddress @on -IPAddress $address.IPAddress -ErrorAction SilentlyContinue) { continue }
    New-NetIPAddress @on -IPAddress $address.IPAddress -PrefixLength $address.PrefixLength -SkipAsSource ([bool]$address.SkipAsSource)
  }
  foreach ($route in $saved.Routes) {
    $to = @{ DestinationPrefix = $route.DestinationPrefix; NextHop = $route.NextHop }
    if (-not (Get-NetRoute @on @to -ErrorAction SilentlyContinue)) { New-NetRoute @on @to -RouteMetric $route.RouteMetric }
  }
  if ($saved.NameServers) { Set-DnsClientServerAddress @on -ServerAddresses $saved.NameServers }
}

function Restore-Settings {
  Start-Transcript (Join-Path $folder 'restore.log') -Append
  $settings = Import-Clixml $settingsFile
  $failures = @()
  foreach ($disk in Get-Disk | Where-Object { $settings.Disks -contains (Get-DiskId $_) }) {
    try {
      if ($disk.IsOffline) { Set-Disk -Number $disk.Number -IsOffline $false }
      if ($disk.IsReadOnly) { Set-Disk -Number $disk.Number -IsReadOnly $false }
    } catch { $failures += $_ }
  }
  foreach ($adapter in $settings.Adapters) {
    try { Restore-Adapter $adapter } catch { $failures += $_ }
  }
  if ($failures) { throw "The task runs again at the next start, because this failed: $failures" }
  Unregister-ScheduledTask -TaskName $taskName -Confirm:$false
}

function Save-Settings {
  if (-not (Test-VMware)) { throw 'Run this script while the VM is still in VMware.' }
  Enable-SataBoot
  $adapters = @(Get-NetAdapter -Physical | ForEach-Object { Get-AdapterSettings $_ } |
    Where-Object { $_.Addresses -or $_.Routes -or $_.NameServers })
  $disks = @(Get-Disk | Where-Object { -not ($_.IsOffline -or $_.IsReadOnly -or $_.IsClustered) } |
    ForEach-Object { Get-DiskId $_ } | Where-Object { $_ })
  New-Item $folder -ItemType Directory -Force | Out-Null
  @{ Adapters = $adapters; Disks = $disks } | Export-Clixml $settingsFile -Depth 5
  if ($PSCommandPath -ne $script) { Copy-Item -LiteralPath $PSCommandPath $script -Force }
  $action = New-ScheduledTaskAction -Execute 'powershell.exe' -Argument ('-NoProfile -ExecutionPolicy Bypass -File "{0}" -Restore' -f $script)
  Register-ScheduledTask -TaskName $taskName -Action $action -Trigger (New-ScheduledTaskTrigger -AtStartup) -User 'SYSTEM' -Force | Out-Null
  foreach ($adapter in $adapters) { "Recorded $($adapter.Mac): $($adapter.Addresses.IPAddress -join ', ')" }
  'Windows is prepared. If it uses BitLocker, suspend that too. Keep VMware Tools until after the cutover.'
}

if ($Remove) {
  Unregister-ScheduledTask -TaskName $taskName -Confirm:$false -ErrorAction SilentlyContinue
  if (Test-Path $folder) { Remove-Item $folder -Recurse }
} elseif (-not $Restore) {
  Save-Settings
} elseif (Test-VMware) {
  # Each start disables the boot drivers that were not needed for it.
  Enable-SataBoot
} else {
  Restore-Settings
}
`.replaceAll('\n', '\r\n')
