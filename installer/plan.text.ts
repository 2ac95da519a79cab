import { layoutName } from '../mgmt/src/host/keyboard/keyboard.rules.ts'
import { bondModeOf } from './bond.labels.ts'
import { describeContents } from './disk-contents.ts'
import type { Disk } from './disks.ts'
import { earlierInstallation } from './existing-installation.ts'
import { ARRAY, SIZE } from './layout.ts'
import type { NetworkAnswer } from './network.schema.ts'
import type { PartitionRef, Step, StepOf } from './plan.steps.ts'
import type { Plan } from './plan.ts'
import { nameOf, type Refusal } from './refusals.ts'
import { formatSize } from './size.ts'

/** A plan as text, to be read before anything is written. Pure; mentions secrets, but not their values. */

const TITLES: Readonly<Record<Plan['mode'], string>> = {
  install: 'Install LimiQuantix',
  repair: 'Repair the installation: write LimiQuantix',
  reinstall: 'Reinstall and keep the data: LimiQuantix',
}

/** The full plan. */
export function planText(plan: Plan): string {
  const sections = [
    `${TITLES[plan.mode]} ${plan.version}`,
    diskText(plan, plan.system, 'Disk'),
    ...(plan.mirror === null ? [] : [diskText(plan, plan.mirror, 'Mirror')]),
    ...(plan.unread.length === 0
      ? []
      : [`Not checked\n${plan.unread.map(path => `  ${unreadDiskText(path)}`).join('\n')}`]),
    layoutText(plan),
    ...(plan.mode === 'repair' ? [] : [settingsText(plan)]),
    `Steps (${formatSize(plan.bytes)} to copy and verify)\n${numbered(plan.steps.map(stepText))}`,
    `Afterwards the machine ${plan.after === 'reboot' ? 'restarts' : 'powers off'}.`,
  ]
  return `${sections.join('\n\n')}\n`
}

/** How to solve a problem with a disk that does not respond. */
export const unreadDiskText = (path: string): string =>
  `${path} does not respond. Remove it before this machine boots again: if it holds an installation, the two would conflict and could corrupt each other.`

/** Why nothing is done, and what to do. */
export const refusalText = (refusals: readonly Refusal[]): string =>
  `Nothing was written.\n\n${refusals.map(({ message, remedy }) => `- ${message}\n  ${remedy}`).join('\n')}\n`

const numbered = (lines: readonly string[]): string => lines.map((line, index) => `  ${index + 1}. ${line}`).join('\n')

const table = (rows: readonly (readonly [string, string])[]): string => {
  const width = Math.max(...rows.map(([name]) => name.length))
  return rows.map(([name, text]) => `  ${name.padEnd(width)}  ${text}`).join('\n')
}

function diskText({ mode }: Plan, disk: Disk, title: string): string {
  const blank = disk.partitionTable === null && disk.content === null
  const now = blank ? 'nothing' : describeContents(disk)
  const what = earlierInstallation(disk) === undefined ? now : `an earlier installation: ${now}`
  const fate = mode !== 'install' ? 'state and VM disks are kept, the system is replaced' : 'everything on it is erased'
  const lines = [nameOf(disk), `holds ${what}`, blank ? 'nothing is lost' : fate.toUpperCase()]
  const inSet = mode === 'install' && disk.memberOf.some(member => member !== 'encrypted')
  if (inSet) lines.push('it belongs to an array: data on the other disks of the array may be lost with it')
  return `${title}\n${lines.map(line => `  ${line}`).join('\n')}`
}

function layoutText({ mode, system, mirror, answers, earlier }: Plan): string {
  if (mode !== 'install' && earlier !== null) {
    return `Kept\n${table([
      ['state', `${formatSize(earlier.state?.sizeBytes ?? 0)}${earlier.encrypted ? ', encrypted' : ''}`],
      ['local', formatSize(earlier.local?.sizeBytes ?? 0)],
    ])}`
  }
  const system_ = SIZE.esp + 2 * (SIZE.root + SIZE.verity)
  const smaller = Math.min(system.sizeBytes, mirror?.sizeBytes ?? system.sizeBytes)
  const rest = Math.max(0, smaller - SIZE.overhead - system_ - SIZE.state)
  const mirrored = mirror === null ? '' : ', on both disks'
  return `Result\n${table([
    ['system', `${formatSize(system_)}${mirrored}, with room for the next version`],
    ['state', `${formatSize(SIZE.state)}${mirrored}: configuration and logs`],
    ['local', `${formatSize(rest)}: disks of virtual machines${mirrored}`],
    ['encryption', encryptionText(answers.encryption.mode)],
  ])}`
}

function encryptionText(mode: Plan['answers']['encryption']['mode']): string {
  const recovery = 'a recovery key will be shown once'
  if (mode === 'tpm') return `state and local, unlocked by this machine's TPM; ${recovery}`
  return mode === 'passphrase' ? `state and local, unlocked by the passphrase at every boot; ${recovery}` : 'none'
}

function settingsText({ answers, mode }: Plan): string {
  const { hostName, keyboard, timeZone, ntp, network, administrator, webhook } = answers
  const unsaid = (fresh: string) => (mode === 'reinstall' ? 'as it was' : fresh)
  return `Settings\n${table([
    ['host name', hostName ?? unsaid('chosen at setup')],
    ['time', `${timeZone}, ${ntp === undefined ? 'public time servers' : ntp.servers.join(', ')}`],
    ...(keyboard === undefined ? [] : [['keyboard', layoutName(keyboard)] as const]),
    ['network', networkText(network)],
    ['password', administrator === undefined ? unsaid('chosen at setup, with the code on the console') : 'as given'],
    ...(webhook === undefined ? [] : [['reports to', new URL(webhook.url).origin] as const]),
  ])}`
}

/** The network interfaces of the host, without its address. */
export const describeLink = ({ card, bond }: Pick<NetworkAnswer, 'card' | 'bond'>): string =>
  bond !== undefined
    ? `${bondModeOf(bond)} bond of ${bond.cards.join(', ')}`
    : (card ?? 'the first network interface with a link')

function networkText(network: NetworkAnswer): string {
  const { vlan } = network
  const over = describeLink(network)
  const tagged = vlan === undefined ? '' : `, VLAN ${vlan}`
  if (network.method === 'dhcp') return `DHCP over ${over}${tagged}`
  const gateways = [network.gateway, network.gateway6].filter(gateway => gateway !== undefined)
  const way = gateways.length === 0 ? 'no gateway' : `gateway ${gateways.join(', ')}`
  return `${network.addresses.join(', ')}, ${way}, over ${over}${tagged}`
}

const placeOf = (disk: string): string => (disk === ARRAY.path ? 'the mirror' : disk)
const on = ({ label, disk }: PartitionRef): string => `${label} on ${placeOf(disk)}`

function partitionText({ disk, definitions }: StepOf<'partition'>): string {
  const labels = definitions.map(({ label }) => label).join(', ')
  return disk === ARRAY.path ? `create ${labels} in the mirror` : `ERASE ${disk} and create ${labels}`
}

/** One step in a line. */
export function stepText(step: Step): string {
  switch (step.kind) {
    case 'release':
      return `stop ${step.device} (${step.holder})`
    case 'partition':
      return partitionText(step)
    case 'setPartitionUuid':
      return `set the id of the new version for ${on(step.partition)}`
    case 'finish':
      return `label ${step.volumes.map(({ label }) => label).join(' and ')} for the host`
    case 'copyBlocks':
      return `copy ${formatSize(step.bytes)} to ${on(step.to)}`
    case 'verify':
      return `verify ${on(step.root)}`
    case 'createArray':
      return `mirror ${step.members.map(({ disk }) => disk).join(' and ')}`
    case 'enrolTpm':
      return "bind the encryption to this machine's TPM"
    case 'enrolRecoveryKey':
      return 'create a recovery key, shown once'
    case 'dropThrowawayKey':
      return 'remove the temporary key of the installation'
    case 'unlock':
      return `unlock the encrypted state with the ${step.with.mode === 'tpm' ? 'TPM' : 'passphrase'}`
    case 'seed':
      return 'write the settings'
    case 'formatEsp':
      return `delete the old boot files on ${step.partition.disk}`
    case 'copyEsp':
      return `copy ${formatSize(step.bytes)} of boot files to ${step.to.disk}`
    case 'installBootLoader':
      return `install the boot loader on ${step.disk}`
    case 'registerBootEntry':
      return `register "${step.title}" with the firmware`
  }
}
