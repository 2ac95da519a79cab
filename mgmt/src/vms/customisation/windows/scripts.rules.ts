/** The scripts beside the answer file, and the report that the last one sends. They contain nothing that users enter. */

const DRIVES = 'D E F G H I J K L M N O P Q R S T U V W X Y Z'

/** Runs in the pass `specialize`. The letter of the CD depends on the other drives. */
export const PREPARE_COMMAND = String.raw`cmd.exe /c "for %d in (${DRIVES}) do if exist %d:\lqx-prepare.cmd call %d:\lqx-prepare.cmd"`

/** Windows 11 would encrypt its disk unasked, and Sysprep refuses an encrypted one. */
const NO_DEVICE_ENCRYPTION = String.raw`reg add HKLM\SYSTEM\CurrentControlSet\Control\BitLocker /v PreventDeviceEncryption /t REG_DWORD /d 1 /f`

/** Windows runs SetupComplete.cmd as SYSTEM when Setup has ended. One that a template already has is kept. */
const PREPARE = String.raw`mkdir "%WINDIR%\Setup\Scripts" 2>nul
cd /d "%WINDIR%\Setup\Scripts"
if not exist SetupComplete.cmd goto install
findstr lqx-finish SetupComplete.cmd >nul
if errorlevel 1 move /y SetupComplete.cmd SetupComplete-original.cmd
:install
type "%~dp0lqx-complete.cmd" >SetupComplete.cmd
type "%~dp0lqx-finish.cmd" >lqx-finish.cmd
exit /b 0`

const COMPLETE = `if exist "%~dp0lqx-finish.cmd" call "%~dp0lqx-finish.cmd"
del "%~dp0lqx-finish.cmd"
if exist "%~dp0SetupComplete-original.cmd" call "%~dp0SetupComplete-original.cmd"`

const INSTALL_AGENT = String.raw`set package=qemu-ga-x86_64.msi
for %%d in (${DRIVES}) do if exist %%d:\guest-agent\%package% set package=%%d:\guest-agent\%package%
start /wait msiexec /i %package% /qn /norestart
set agent=%errorlevel%`

/** Setup continues without a word when it cannot join. */
const CHECK_DOMAIN = `powershell -NoProfile -Command "if ((Get-CimInstance Win32_ComputerSystem).PartOfDomain) { exit 0 }; exit 1"
set domain=%errorlevel%`

/** The exit codes of the two steps above. */
export const reportLine = (agent: string, domain: string): string => `LQX-SETUP-ENDED agent:${agent} domain:${domain}.`
const REPORT = /LQX-SETUP-ENDED agent:(-?\d{1,10}) domain:(-?\d{1,10})\./

/** Setup's copy of the answer file would take precedence over that of a clone. The serial port needs no driver. */
const SEND_REPORT = String.raw`del /f "%WINDIR%\Panther\unattend.xml" "%WINDIR%\Panther\unattend-original.xml"
mode COM1: baud=115200 parity=n data=8 stop=1
>COM1 echo ${reportLine('%agent%', '%domain%')}`

const script = (...parts: (string | false)[]) =>
  `${['@echo off', 'setlocal', ...parts].filter(Boolean).join('\n')}\n`.replaceAll('\n', '\r\n')

export const setupScripts = (steps: Record<'installs' | 'installsAgent' | 'joinsDomain', boolean>) => ({
  'lqx-prepare.cmd': script(steps.installs && NO_DEVICE_ENCRYPTION, PREPARE),
  'lqx-complete.cmd': script(COMPLETE),
  'lqx-finish.cmd': script(
    steps.installsAgent ? INSTALL_AGENT : 'set agent=0',
    steps.joinsDomain ? CHECK_DOMAIN : 'set domain=0',
    SEND_REPORT,
  ),
})

/** Windows Installer's exit codes for success, without and with a pending reboot. */
const INSTALLED = ['0', '3010']
const NOT_JOINED = String.raw`Windows has not joined the domain. C:\Windows\debug\NetSetup.log in the guest has the reason.`

/** What has gone wrong, by the output of the guest's serial port. Undefined until Setup has ended. */
export function problemsIn(serialOutput: string): string[] | undefined {
  const [, agent, domain] = REPORT.exec(serialOutput) ?? []
  if (agent === undefined) return undefined
  const noAgent = `The guest agent was not installed (Windows Installer error ${agent}). Install it from virtio-win.iso.`
  return [...(domain === '0' ? [] : [NOT_JOINED]), ...(INSTALLED.includes(agent) ? [] : [noAgent])]
}
