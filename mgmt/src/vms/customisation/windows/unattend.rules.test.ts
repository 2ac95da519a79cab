import { expect, test } from 'vitest'
import { type El, elements, find, parseXml, text } from '../../../core/lib/xml.ts'
import { WindowsCustomisation, WindowsInstallation } from '../../../model/guest/setup.schema.ts'
import { type VmConfig, VmCreate } from '../../../model/vms/vm.schema.ts'
import { testSpec } from '../../../testing/domain-spec.ts'
import { answersFor, answersForInstallation } from './answers.rules.ts'
import { PREPARE_COMMAND, problemsIn, reportLine } from './scripts.rules.ts'
import { answerFile, setupFiles } from './unattend.rules.ts'

const { id } = testSpec()
const { config } = testSpec({
  guestType: 'windows',
  bootOrder: ['disk', 'cdrom'],
  cdromImageId: id,
  driversImageId: id,
  nics: [{ id, networkId: id, mac: '52:54:00:ab:cd:ef', model: 'virtio' }],
})
const password = ' Grüße <&> "1" '
const domain = { name: 'corp.example.org', user: 'CORP\\join', password: '</Password>&%PATH%' }
const network = { addresses: ['192.0.2.10/24'], gateways: ['192.0.2.1'], nameServers: ['192.0.2.2'] }

const installing = (windows: object = {}, request: object = {}, change: Partial<VmConfig> = {}) =>
  answersForInstallation(
    WindowsInstallation.parse({ version: 'server-2025', password, ...windows }),
    VmCreate.parse({ name: 'files_1.example.org', disks: [{ sizeGiB: 64 }], ...request }),
    { ...config, ...change },
  )
const descendants = (element: El): El[] => [element, ...elements(element).flatMap(descendants)]
const all = (xml: string, name: string) => descendants(parseXml(xml)).filter(each => each.name === name)
const texts = (xml: string, name: string) => all(xml, name).map(text)

test('an installation partitions for its firmware, and selects edition, key and drivers', () => {
  const answers = installing({ productKey: ' abcde fghij–klmno pqrst 12345\n', language: 'de_DE' })
  const xml = answerFile(answers, config)
  expect(texts(xml, 'Type')).toEqual(['EFI', 'MSR', 'Primary'])
  expect(texts(xml, 'Key')).toEqual(['/IMAGE/NAME', 'ABCDE-FGHIJ-KLMNO-PQRST-12345'])
  expect(texts(xml, 'Value')).toContain('Windows Server 2025 SERVERSTANDARD')
  expect(texts(xml, 'Path')).toContain('E:\\viostor\\2k25\\amd64')
  expect(texts(xml, 'InputLocale')).toEqual(['de-DE', 'de-DE'])
  expect(texts(xml, 'ComputerName')).toEqual(['files-1'])
  const bios = answerFile(installing({ edition: '2' }), { firmware: 'bios' })
  expect([xml, bios].map(each => text(find(all(each, 'InstallTo')[0], 'PartitionID')))).toEqual(['3', '2'])
  expect(texts(bios, 'Key')).toEqual(['/IMAGE/INDEX'])
  expect(bios, 'Setup refuses empty settings').not.toMatch(/\/>|DriverPaths/)
  expect(PREPARE_COMMAND.length).toBeLessThan(260)
})

test('a clone gets its own name and address, and passwords stay text', () => {
  const wanted = WindowsCustomisation.parse({ password, domain, networks: [network] })
  const files = setupFiles(answersFor(wanted, config, { name: 'web', count: 3, index: 2 }), config)
  const xml = files['Unattend.xml'] ?? ''
  expect(all(xml, 'settings').map(each => each.attributes.pass)).toEqual(['specialize', 'oobeSystem'])
  expect(texts(xml, 'ComputerName')).toEqual(['web-3'])
  expect(texts(xml, 'IpAddress')).toEqual(['192.0.2.12/24', '192.0.2.2'])
  expect(texts(xml, 'Identifier')).toContain('52-54-00-AB-CD-EF')
  const order = ['Ipv4Settings', 'Identifier', 'UnicastIpAddresses', 'Routes']
  expect(elements(all(xml, 'Interface')[0]).map(({ name }) => name)).toEqual(order)
  expect(elements(all(xml, 'Credentials')[0]).map(text)).toEqual([domain.password, domain.user])
  const decoded = texts(xml, 'Value').map((value = '') => Buffer.from(value, 'base64').toString('utf16le'))
  expect(decoded).toEqual([`${password}AdministratorPassword`, `${password}Password`])
})

test.each<[string, ...Parameters<typeof installing>]>([
  ['up to 15', {}, { name: 'windows-server-2025' }],
  ['not only digits', { computerName: '2025' }],
  ['three of these', { password: 'lowercase only' }],
  ['contains the user name', { password: 'Admin-2025' }],
  ['same name as the computer', { computerName: 'ADMIN' }],
  ['W. Europe', { timeZone: 'Europe/Berlin' }],
  ['no network adapter 2', { networks: [null, network] }],
  ['DNS server', { domain, networks: [{ ...network, nameServers: [] }] }],
  ['new, empty disk', {}, { disks: [{ sizeGiB: 64 }, { volumeId: id }] }],
  ['no VirtIO drivers', {}, {}, { driversImageId: null }],
  ['disk first', {}, {}, { bootOrder: ['cdrom', 'disk'] }],
  ['Windows 11 needs', { version: 'windows-11' }],
])('refuses what would stop Setup: %s', (message, ...request) => expect(() => installing(...request)).toThrow(message))

test('only a complete report ends the setup', () => {
  expect(problemsIn(reportLine('0', '0').slice(0, -1))).toBeUndefined()
  expect(problemsIn(`BdsDxe: starting\r\n${reportLine('3010', '0')}\r\n`)).toEqual([])
  expect(problemsIn(reportLine('1619', '1'))?.join()).toMatch(/not joined.*error 1619/)
})
