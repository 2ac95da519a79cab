import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { reportAt, writeReport } from '../../testing/backups/reports.ts'
import { type BackupSite, backupSite } from '../../testing/backups/site.ts'

/** alpha is lost, and the blank host bravo gets its storage and host networks back. The tests build on each other. */

const GUARDED = 'iqn.2026-12.example.nas:backup'
const FORMER = { type: 'disk', disk: 'ata-Simulated_SSD_FORMER', fileSystem: '0198c0de-0000-7000-8000-0000000000f0' }
const BLANK_DISK = 'ata-Simulated_SSD_DATA1'
const NAS = { type: 'nfs', server: 'nas.example', path: '/former' }
const SAN = 'san (10.30.0.0/24)'

let lost: BackupSite
let blank: BackupSite
let report: ReturnType<typeof reportAt>
// biome-ignore lint/suspicious/noExplicitAny: tests derive other reports from it
let content: any

const get = (path: string) => blank.send('GET', path)
const hostPath = ({ deps }: BackupSite) => `/hosts/${deps.core.hostId}`

/** Waits for the pending change of a site, and decides it. */
async function decide({ deps }: BackupSite, decision: 'confirm' | 'revert') {
  const changes = deps.features.changes.service
  const { id } = await vi.waitUntil(() => changes.list().find(({ status }) => status === 'waiting'), 60_000)
  await (decision === 'confirm' ? changes.confirm(id, performance.now()) : changes.revert(id, { name: 'admin' }))
}

beforeAll(async () => {
  lost = await backupSite('alpha')
  blank = await backupSite('bravo', lost.storage)
  const { hostId } = lost.deps.core
  const san = { name: 'san', purposes: ['storage'], uplink: 'fast', subnet: '10.30.0.0/24' }
  const config = {
    uplinks: [{ name: 'fast', hosts: [{ hostId, interfaces: ['enp66s0f0', 'enp66s0f1'] }] }],
    networks: [{ ...san, hosts: [{ hostId, address: '10.30.0.11' }] }],
  }
  await lost.send('PUT', '/cluster/host-networks', { config })
  await decide(lost, 'confirm')
  await lost.send('POST', '/networks', { name: 'dmz', config: { type: 'bridged', vlan: 30, uplink: 'fast' } })
  const chap = { user: 'alpha', password: 'correct-password', mutual: { user: 'nas', password: 'another-password' } }
  await lost.done('/cluster/iscsi/targets', { target: GUARDED, portals: ['nas.example'], chap })
  const flash = { name: 'flash', nqn: 'nqn.2026-12.com.example:flash', portals: ['192.0.2.10'] }
  await lost.send('POST', '/nvme-subsystems', flash)
  const sources = {
    nas: NAS,
    moved: FORMER,
    burnt: { type: 'disk', disk: BLANK_DISK },
    thin: { type: 'lvm-thin', group: 'vmdata', thinPool: 'data' },
  }
  for (const [name, source] of Object.entries(sources)) await lost.done('/pools', { name, source })
  await lost.send('POST', '/projects', { name: 'acme', poolIds: ['nas', 'local'] })
  await lost.done('/vms', { name: 'prod', memoryMiB: 256 })
  const job = { name: 'all', backupTargetId: 'vault', allVms: true, schedule: { every: 'once', date: '2099-01-01' } }
  await lost.send('POST', '/backup-jobs', { ...job, includeSettings: true })
  await lost.done('/backup-jobs/all/actions/run')
  const [newest] = (await get('/backup-targets/vault/settings')).hosts
  content = newest.settings
  report = reportAt(blank, newest.id)
})
afterAll(async () => {
  for (const site of [blank, lost]) await site.close()
})

it('lists infrastructure apart from the settings that released clients know, and saves no password', async () => {
  const [{ id }] = (await get('/backup-targets/vault/settings')).hosts
  const { infrastructure, items } = await get(`/backup-targets/vault/settings/${id}/preview`)
  const kindsIn = (settings: { kind: string }[]) => [...new Set(settings.map(({ kind }) => kind))]
  expect(kindsIn(infrastructure)).toEqual(['host-networks', 'iscsi-targets', 'nvme-subsystems', 'pools'])
  expect(kindsIn(items).sort()).toEqual(['backup-jobs', 'networks', 'projects', 'users'])
  expect(infrastructure).not.toContainEqual(expect.objectContaining({ preselected: true }))
  expect(JSON.stringify(content)).not.toMatch(/correct-password|another-password/)
})

it('restores no host network, and nothing on its uplink, if the change is reverted', async () => {
  const response = await report.request([SAN, 'dmz'])
  await decide(blank, 'revert')
  const { log } = await report.ended(response)
  expect(log).toContain(
    'The host network setting Uplink fast was not restored: The change was reverted: admin reverted it.',
  )
  expect(log).toContain(
    'The network dmz was not restored: It refers to the host network setting Uplink fast, which failed.',
  )
  expect((await get('/cluster/host-networks')).config).toEqual({ uplinks: [], networks: [] })
})

it('asks for the interfaces that have other names here, and for no host of the report that is not here', async () => {
  const overview = JSON.parse(JSON.stringify(content['host-networks']).replaceAll('enp66s0f', 'eno'))
  for (const each of overview.hosts[0].state.interfaces) each.mac = '02:aa:00:00:00:01'
  const hostId = newId()
  overview.hosts.unshift({ hostId, hostName: 'charlie', state: null })
  overview.config.uplinks[0].hosts.unshift({ hostId, interfaces: ['eth7'] })
  overview.config.networks[0].hosts.unshift({ hostId, address: '10.30.0.13' })
  const renamed = await writeReport(blank, { ...content, 'host-networks': overview })

  const { id: item, choices } = await renamed.item('Uplink fast')
  expect(choices).toMatchObject([
    { label: 'Network interface of bravo in place of eno0', default: null },
    { label: 'Network interface of bravo in place of eno1', default: null },
  ])
  const choosing = (...values: string[]) => ({
    choices: values.map((value, at) => ({ item, name: choices[at]?.name ?? '', value })),
  })
  expect((await renamed.request([SAN])).message).toContain('Choose "Network interface of bravo in place of eno0"')
  const management = await renamed.request([SAN], choosing('enp65s0f0', '-'))
  expect(management.message).toContain('The options are: enp65s0f1, enp66s0f0, enp66s0f1, -')
  expect((await renamed.restore([SAN], choosing('enp65s0f1', 'enp65s0f1'))).error).toContain('listed twice')

  const response = await renamed.request([SAN, 'dmz'], choosing('enp65s0f1', '-'))
  await decide(blank, 'confirm')
  expect((await renamed.ended(response)).error).toBeNull()
  expect((await get('/cluster/host-networks')).config).toMatchObject({
    uplinks: [{ name: 'fast', hosts: [{ hostId: blank.deps.core.hostId, interfaces: ['enp65s0f1'] }] }],
    networks: [{ name: 'san', hosts: [{ address: '10.30.0.11' }] }],
  })
  expect(await report.notes()).toMatchObject({ 'Uplink fast': 'present', [SAN]: 'present', dmz: 'present' })
})

it('asks for the passwords of an iSCSI target, and quotes a target that rejects them', async () => {
  const { id: item, note } = await report.item(GUARDED)
  expect(note).toContain((await get(`${hostPath(blank)}/iscsi`)).initiatorName)
  const withPassword = (secret: string) => ({ secrets: [{ item, secret, mutualSecret: 'another-password' }] })
  const incomplete = await report.request([GUARDED], { secrets: [{ item, secret: 'correct-password' }] })
  expect(incomplete.message).toContain('Enter "Mutual CHAP password of nas"')

  const { error, log } = await report.restore([GUARDED, 'flash'], withPassword('wrong-password'))
  expect(error).toContain('nas.example:3260 rejected this host')
  expect(log).toContainEqual(expect.stringMatching(/^Restored the NVMe subsystem flash/))
  expect((await get(`${hostPath(blank)}/nvme`)).subsystems).toMatchObject([{ status: 'connected' }])

  expect((await report.restore([GUARDED, 'flash'], withPassword('correct-password'))).error).toBeNull()
  expect((await get('/cluster/iscsi')).targets).toMatchObject([{ user: 'alpha', hosts: [{ state: 'connected' }] }])
})

it('does not keep an NVMe subsystem that rejects this host', async () => {
  const other = {
    id: newId(),
    name: 'other',
    config: { nqn: 'nqn.2026-12.com.example:other', portals: ['192.0.2.10'] },
  }
  const rejecting = await writeReport(blank, { 'nvme-subsystems': [other] })
  expect((await rejecting.restore(['other'])).error).toMatch(
    /^The NVMe subsystem other was not restored: 192\.0\.2\.10/,
  )
  expect((await rejecting.item('other')).status).toBe('missing')
})

it('holds back a project whose pool fails, and restores the pools after that one', async () => {
  const unreachable = await writeReport(
    blank,
    JSON.parse(JSON.stringify(content).replaceAll('nas.example', 'error.example')),
  )
  const { error, log } = await unreachable.restore(['nas', 'thin', 'acme'])
  expect(error).toContain('The pool nas was not restored: error.example is not responding.')
  expect(log).toContain('The project acme was not restored: It refers to the pool nas, which failed.')
  expect((await get('/pools/thin')).state.status).toBe('online')
})

it('adds pools with their data, and leaves a blank disk of the same name alone', async () => {
  expect((await report.request(['burnt'])).message).toContain('This host does not see a disk with this pool')
  expect((await report.restore(['nas', 'moved', 'acme'])).error).toBeNull()
  const nas = await get('/pools/nas')
  expect((await get('/projects/acme')).config.poolIds).toEqual([nas.id, (await get('/pools/local')).id])
  await expect.poll(async () => (await get(`/volumes?poolId=${nas.id}`)).items).toHaveLength(1)
  expect((await get('/pools/moved')).config.source).toEqual(FORMER)
  const disks: { id: string }[] = (await get(`${hostPath(blank)}/disks`)).items
  expect(disks.find(({ id }) => id === BLANK_DISK)).toMatchObject({ contents: null, usedBy: null })

  await blank.send('PATCH', '/pools/nas', { name: 'renamed' })
  expect(await report.notes()).toMatchObject({ nas: 'present', moved: 'present', thin: 'present' })
})
