import { type El, el, writeXml } from '../../../core/lib/xml.ts'
import { defaultEdition, WINDOWS_VERSIONS } from '../../../model/guest/windows.rules.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { PREPARE_COMMAND, setupScripts } from './scripts.rules.ts'
import type { Answers } from './setup.store.ts'

/** The answer file, by Microsoft's Unattended Windows Setup Reference. Setup refuses most settings that are empty. */

type Machine = Pick<VmConfig, 'firmware' | 'driversImageId'>
type Installation = NonNullable<Answers['installation']>
type Network = Answers['networks'][number]
type Child = El | null

/** An element for each value that is defined, in their order. */
const settings = (values: Record<string, string | number | boolean | undefined>): El[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : el(name, {}, String(value))))

const group = (name: string, ...children: Child[]): Child => (children.some(Boolean) ? el(name, {}, ...children) : null)
const item = (name: string, ...children: Child[]): El => el(name, { 'wcm:action': 'add' }, ...children)
const keyedItems = (name: string, values: readonly (El | string)[]): El[] =>
  values.map((value, index) => el(name, { 'wcm:action': 'add', 'wcm:keyValue': index + 1 }, value))

const ASSEMBLY = {
  processorArchitecture: 'amd64',
  publicKeyToken: '31bf3856ad364e35',
  language: 'neutral',
  versionScope: 'nonSxS',
}
const component = (name: string, ...children: Child[]): Child =>
  children.some(Boolean) ? el('component', { name: `Microsoft-Windows-${name}`, ...ASSEMBLY }, ...children) : null

const languages = ({ language, locale = language }: Answers) =>
  settings({ InputLocale: locale, SystemLocale: locale, UILanguage: language, UserLocale: locale })

const WINDOWS_PARTITION = { create: { Type: 'Primary', Extend: true }, modify: { Label: 'Windows', Format: 'NTFS' } }
/** Windows comes last, so that it can grow with the disk. Sizes are in megabytes. */
const PARTITIONS = {
  uefi: [
    { create: { Type: 'EFI', Size: 300 }, modify: { Label: 'System', Format: 'FAT32' } },
    { create: { Type: 'MSR', Size: 16 }, modify: {} },
    WINDOWS_PARTITION,
  ],
  bios: [
    { create: { Type: 'Primary', Size: 500 }, modify: { Label: 'System', Format: 'NTFS', Active: true } },
    WINDOWS_PARTITION,
  ],
}

function diskConfiguration({ firmware }: Machine): Child {
  const partitions = PARTITIONS[firmware]
  const created = partitions.map(({ create }, at) => item('CreatePartition', ...settings({ Order: at + 1, ...create })))
  const modified = partitions.map(({ modify }, at) =>
    item('ModifyPartition', ...settings({ Order: at + 1, PartitionID: at + 1, ...modify })),
  )
  const disk = settings({ DiskID: 0, WillWipeDisk: true })
  return group(
    'DiskConfiguration',
    item('Disk', ...disk, group('CreatePartitions', ...created), group('ModifyPartitions', ...modified)),
  )
}

/** Setup also adds these to the installed system. The guest agent needs `vioserial`. */
const DRIVERS = ['viostor', 'vioscsi', 'NetKVM', 'vioserial', 'Balloon', 'viorng']
/** The letters that the three CD drives get while the disks are empty. */
const CD_DRIVES = ['D', 'E', 'F']

function driverPaths({ version }: Installation): Child {
  const { drivers } = WINDOWS_VERSIONS[version]
  const paths = CD_DRIVES.flatMap(drive => DRIVERS.map(name => el('Path', {}, `${drive}:\\${name}\\${drivers}\\amd64`)))
  return group('DriverPaths', ...keyedItems('PathAndCredentials', paths))
}

function windowsPe(answers: Answers, installation: Installation, machine: Machine): Child[] {
  const { version, edition = defaultEdition(version), erasesDisk } = installation
  const image = settings({ Key: /^\d+$/.test(edition) ? '/IMAGE/INDEX' : '/IMAGE/NAME', Value: edition })
  const target = erasesDisk ? settings({ DiskID: 0, PartitionID: PARTITIONS[machine.firmware].length }) : []
  const key = settings({ Key: answers.productKey, WillShowUI: 'OnError' })
  return [
    component(
      'International-Core-WinPE',
      group('SetupUILanguage', ...settings({ UILanguage: answers.language })),
      ...languages(answers),
    ),
    component('PnpCustomizationsWinPE', machine.driversImageId ? driverPaths(installation) : null),
    component(
      'Setup',
      erasesDisk ? diskConfiguration(machine) : null,
      group(
        'ImageInstall',
        group('OSImage', group('InstallFrom', item('MetaData', ...image)), group('InstallTo', ...target)),
      ),
      group('UserData', ...settings({ AcceptEula: true }), group('ProductKey', ...key)),
    ),
  ]
}

const isIpv6 = (address: string) => address.includes(':')
const identifier = ({ mac }: Network) => el('Identifier', {}, mac.toUpperCase().replaceAll(':', '-'))

/** Setup requires this order of the elements. */
function ipInterface(network: Network): El {
  const { addresses, gateways } = network
  const routes = gateways.map((gateway, at) =>
    item(
      'Route',
      ...settings({ Identifier: at + 1, NextHopAddress: gateway, Prefix: isIpv6(gateway) ? '::/0' : '0.0.0.0/0' }),
    ),
  )
  const withoutDhcp = settings({ DhcpEnabled: false })
  return item(
    'Interface',
    addresses.every(isIpv6) ? null : group('Ipv4Settings', ...withoutDhcp),
    addresses.some(isIpv6) ? group('Ipv6Settings', ...withoutDhcp) : null,
    identifier(network),
    group('UnicastIpAddresses', ...keyedItems('IpAddress', addresses)),
    group('Routes', ...routes),
  )
}

function dnsInterface(network: Network): Child {
  const servers = group('DNSServerSearchOrder', ...keyedItems('IpAddress', network.nameServers))
  return servers && item('Interface', identifier(network), servers)
}

function identification({ name, user, password, organisationalUnit }: NonNullable<Answers['domain']>): Child {
  // A user name that includes a domain must not get a second one.
  const credentials = settings({ Domain: /[\\@]/.test(user) ? undefined : name, Password: password, Username: user })
  return group(
    'Identification',
    group('Credentials', ...credentials),
    ...settings({ JoinDomain: name, MachineObjectOU: organisationalUnit }),
  )
}

const specialize = ({ computerName, productKey, timeZone, networks, domain }: Answers): Child[] => [
  component('Shell-Setup', ...settings({ ComputerName: computerName, ProductKey: productKey, TimeZone: timeZone })),
  component('TCPIP', group('Interfaces', ...networks.map(ipInterface))),
  component('DNS-Client', group('Interfaces', ...networks.map(dnsInterface))),
  component('UnattendedJoin', domain ? identification(domain) : null),
  component(
    'Deployment',
    group('RunSynchronous', item('RunSynchronousCommand', ...settings({ Order: 1, Path: PREPARE_COMMAND }))),
  ),
]

/** Microsoft's encoding, with the name of the element appended. It keeps outer spaces, but protects nothing. */
const encodedPassword = (name: string, password: string): Child =>
  group(name, ...settings({ Value: Buffer.from(password + name, 'utf16le').toString('base64'), PlainText: false }))

/** Skips all pages. The value 3 declines the "express settings", which send data to Microsoft. */
const OOBE = {
  HideEULAPage: true,
  HideLocalAccountScreen: true,
  HideOEMRegistrationScreen: true,
  HideOnlineAccountScreens: true,
  HideWirelessSetupInOOBE: true,
  ProtectYourPC: 3,
}

function oobeSystem(answers: Answers): Child[] {
  const { user, password } = answers
  const account = item(
    'LocalAccount',
    ...settings({ Name: user, Group: 'Administrators' }),
    encodedPassword('Password', password),
  )
  return [
    component('International-Core', ...languages(answers)),
    component(
      'Shell-Setup',
      group('OOBE', ...settings(OOBE)),
      group('UserAccounts', encodedPassword('AdministratorPassword', password), group('LocalAccounts', account)),
    ),
  ]
}

export function answerFile(answers: Answers, machine: Machine): string {
  const { installation } = answers
  const root = el(
    'unattend',
    { xmlns: 'urn:schemas-microsoft-com:unattend', 'xmlns:wcm': 'http://schemas.microsoft.com/WMIConfig/2002/State' },
    installation ? el('settings', { pass: 'windowsPE' }, ...windowsPe(answers, installation, machine)) : null,
    el('settings', { pass: 'specialize' }, ...specialize(answers)),
    el('settings', { pass: 'oobeSystem' }, ...oobeSystem(answers)),
  )
  return `<?xml version="1.0" encoding="utf-8"?>\n${writeXml(root)}`
}

/** The files of the CD. Microsoft's documents differ on the name that a generalised Windows looks for, so it gets both. */
export function setupFiles(answers: Answers, machine: Machine): Record<string, string> {
  const xml = answerFile(answers, machine)
  const installs = answers.installation !== undefined
  const installsAgent = installs && Boolean(machine.driversImageId)
  return {
    'Autounattend.xml': xml,
    ...(!installs && { 'Unattend.xml': xml }),
    ...setupScripts({ installs, installsAgent, joinsDomain: answers.domain !== undefined }),
  }
}
