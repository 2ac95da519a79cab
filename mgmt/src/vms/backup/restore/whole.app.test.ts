import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openSingleton } from '../../../core/kinds/record-store.ts'
import { failoverSettingsRecord } from '../../../model/members/failover.kind.ts'
import { FailoverSettings } from '../../../model/members/failover.schema.ts'
import type { Vm } from '../../../model/vms/vm.schema.ts'
import type { Volume } from '../../../storage/storage.schema.ts'
import { actionOn, type BackupSite, backupSite } from '../../../testing/backups/site.ts'
import { slowCommits } from '../../../testing/slow-commits.ts'

/** What a restore keeps beside the config of its VM, and what it says beforehand. */

const NAS = { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' } }
const ONCE = { every: 'once', date: '2099-01-01' }
let a: BackupSite

const vmAt = (site: BackupSite, name: string): Promise<Vm> => site.send('GET', `/vms/${name}`)
const restoreOf = async (site: BackupSite, name: string) =>
  actionOn(
    (await site.backups()).find(({ vmName }) => vmName === name),
    'restore',
  )
const lossesOf = ({ details }: { details?: { losses?: { kind: string }[] } }) =>
  details?.losses?.map(({ kind }) => kind)
const remove = async (path: string) => await a.deps.core.tasks.wait((await a.send('DELETE', path)).taskId)

/** Each as `name in pool: description`. */
async function volumesOf(site: BackupSite, name: string): Promise<string[]> {
  const described = (await vmAt(site, name)).config.disks.map(async ({ volumeId }) => {
    const { name, config }: Volume = await site.send('GET', `/volumes/${volumeId}`)
    return `${name} in ${(await site.send('GET', `/pools/${config.poolId}`)).name}: ${config.description}`
  })
  return await Promise.all(described)
}

async function backedUp(name: string, more: object): Promise<string> {
  await a.done('/vms', { name, memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }], ...more })
  await a.done(`/vms/${name}/actions/back-up`, { backupTargetId: 'vault' })
  return await restoreOf(a, name)
}

beforeAll(async () => {
  a = await backupSite('alpha')
  await a.done('/pools', NAS)
}, 60_000)
afterAll(() => a.close())

it('of two simultaneous restores of a VM with a static address, only one gets it', async () => {
  const restore = await backedUp('fixed', { cloudInit: { network: { addresses: ['198.51.100.9/24'] } } })
  await remove('/vms/fixed')
  using _ = slowCommits(a.deps.core.store)
  const outcomes = await Promise.allSettled(
    ['left', 'right'].map(name => a.done(restore, { name, identity: 'copy', disconnected: false })),
  )
  expect(outcomes.flatMap(each => (each.status === 'rejected' ? String(each.reason) : []))).toEqual([
    expect.stringContaining('198.51.100.9'),
  ])
})

it('in place, names every change beforehand, and volumes keep their names and descriptions', async () => {
  await a.done('/volumes', { name: 'appdata', sizeBytes: 2 ** 30, description: 'The orders', poolId: 'nas' })
  const restore = await backedUp('erp', { memoryMiB: 192, disks: [{ sizeGiB: 1 }, { volumeId: 'appdata' }] })
  const volumes = await volumesOf(a, 'erp')
  await a.send('PATCH', '/vms/erp', { memoryMiB: 256 })
  await a.send('POST', '/vms/erp/nics', { name: 'back', networkId: 'uplink' })
  await a.done('/vms/erp/disks', { sizeGiB: 1 })
  await a.done('/vms/erp/snapshots', { name: 'needs the volumes' })
  const before = await vmAt(a, 'erp')

  const { differences } = await a.send('POST', `${restore}?dryRun=true`, { replaceVmId: 'erp' })
  expect(differences).toEqual([
    'Memory: 256 MiB becomes 192 MiB',
    'Disk erp-disk-3 is detached, and kept as a volume',
    'Network adapter back is removed',
    'Disk erp-disk-1 gets the data of the backup, in a volume with a new ID',
    'Disk appdata gets the data of the backup, in a volume with a new ID',
  ])
  expect((await vmAt(a, 'erp')).config).toEqual(before.config)
  for (const isFirst of [true, false]) {
    const log = await a.done(restore, { replaceVmId: 'erp' })
    if (isFirst) expect(log).toContain(differences.join('\n'))
    expect(await volumesOf(a, 'erp')).toEqual(volumes)
  }
  expect(volumes).toEqual(['erp-disk-1 in local: ', 'appdata in nas: The orders'])
}, 60_000)

it('a takeover is refused while another VM has its MAC address', async () => {
  const restore = await backedUp('old', {})
  const { id, config } = await vmAt(a, 'old')
  await remove('/vms/old')
  await a.done('/vms', { name: 'heir', memoryMiB: 256, nics: [{ networkId: 'uplink', mac: config.nics[0]?.mac }] })
  expect((await a.send('POST', restore, {})).message).toContain('Another VM has the MAC address')
  await a.done(restore, { nics: [{ id: config.nics[0]?.id, networkId: null }] })
  expect((await vmAt(a, 'old')).id).toBe(id)
}, 60_000)

it('a copy is in the groups that its source is in today, by name or by a newer tag', async () => {
  const restore = await backedUp('crm', {})
  await a.send('POST', '/security-groups', { name: 'named', vmIds: ['crm'] })
  await a.send('POST', '/security-groups', { name: 'tagged', tags: ['sales'] })
  await a.send('PATCH', '/vms/crm', { tags: ['sales'] })
  await a.done(restore, { name: 'crm-2' })
  await a.done(restore, { name: 'crm-3', instant: true })
  for (const group of ['named', 'tagged'])
    expect((await a.send('GET', `/security-groups/${group}`)).state.members, group).toBe(3)
}, 60_000)

it('an encrypted VM stays encrypted, or is refused', async () => {
  const create = (name: string, source: object) =>
    a.done('/pools', { name, source: { ...source, encrypted: true }, passphrase: 'a long passphrase' })
  await create('thin', { type: 'lvm-thin', disks: ['ata-Simulated_SSD_DATA1'] })
  const restore = await backedUp('hr', { disks: [{ sizeGiB: 1, poolId: 'thin' }] })
  for (const how of [{ poolId: 'local' }, { instant: true }])
    expect(lossesOf(await a.send('POST', restore, { name: 'hr-2', ...how }))).toEqual(['encryption'])
  expect(lossesOf(await a.send('POST', restore, { replaceVmId: 'hr', poolId: 'local' }))).toEqual(['encryption'])

  await create('files', { type: 'disk', disk: 'ata-Simulated_SSD_DATA2' })
  expect(await a.done(restore, { name: 'hr-2', instant: true })).toContain('pool: thin becomes files')
  await remove('/vms/hr')
  await remove('/pools/thin')
  expect((await a.send('POST', restore, {})).message).toContain('This host has no pool "thin"')
  expect(lossesOf(await a.send('POST', restore, { poolId: 'local' }))).toEqual(['encryption'])
  await a.done(`${restore}?acceptLoss=encryption`, { poolId: 'local' })
}, 60_000)

it('a takeover from a shared pool into local storage is refused while high availability is on', async () => {
  const restore = await backedUp('mail', { disks: [{ sizeGiB: 1, poolId: 'nas' }] })
  await remove('/vms/mail')
  const dryRun = () => a.send('POST', `${restore}?dryRun=true`, { poolId: 'local' })
  expect((await dryRun()).differences).toContain('Disk mail-disk-1, pool: nas becomes local')
  const settings = openSingleton(a.deps.core.store, failoverSettingsRecord)
  await settings.put(FailoverSettings.parse({ enabled: true }))
  expect(lossesOf(await dryRun().finally(() => settings.delete()))).toEqual(['failover'])
}, 60_000)

describe('after the loss of a site', () => {
  let db: Vm

  beforeAll(async () => {
    const parent = await a.send('POST', '/folders', { name: 'prod' })
    const { id: folderId } = await a.send('POST', '/folders', { name: 'shop', parentId: parent.id })
    const disks = [{ sizeGiB: 1 }, { sizeGiB: 1, poolId: 'nas' }, { sizeGiB: 1, poolId: 'local' }]
    await a.done('/vms', { name: 'db', memoryMiB: 256, folderId, disks, nics: [{ networkId: 'uplink' }] })
    db = await vmAt(a, 'db')
    await a.send('POST', '/security-groups', { name: 'dbonly', vmIds: ['db'] })
    const job = { backupTargetId: 'vault', schedule: ONCE }
    const excludedDisks = [{ vmId: db.id, id: db.config.disks[2]?.id }]
    await a.send('POST', '/backup-jobs', { ...job, name: 'by-name', vmIds: ['db'], excludedDisks })
    await a.send('POST', '/backup-jobs', { ...job, name: 'by-folder', folderIds: [parent.id] })
    await a.send('POST', '/backup-jobs', { ...job, name: 'others', allVms: true, excludedVmIds: ['db'] })
    await a.done('/backup-jobs/by-name/actions/run')
  }, 60_000)

  it.each(['settings', 'VM'])(
    'pools, memberships and exclusions return with the %s first',
    async first => {
      const b = await backupSite('bravo', a.storage)
      try {
        const restore = await restoreOf(b, 'db')
        const takeover = { identity: 'takeover' }
        const [report] = (await b.send('GET', '/backup-targets/vault/settings')).hosts
        const restoreSettings = () => b.done(`/backup-targets/vault/settings/${report.id}/actions/restore`, {})
        expect((await b.send('POST', restore, takeover)).message).toContain('This host has no pool "nas"')
        await b.done('/pools', { ...NAS, name: first === 'VM' ? 'other' : 'nas' })
        if (first === 'VM') {
          const body = { ...takeover, diskPools: [{ id: db.config.disks[1]?.id, poolId: 'other' }] }
          expect(lossesOf(await b.send('POST', restore, body))).toEqual(['filter'])
          await b.done(`${restore}?acceptLoss=filter`, body)
          await restoreSettings()
        } else {
          await restoreSettings()
          await b.done(restore, takeover)
        }
        expect(await volumesOf(b, 'db')).toEqual([
          'db-disk-1 in local: ',
          `db-disk-2 in ${first === 'VM' ? 'other' : 'nas'}: `,
        ])
        expect((await b.send('GET', '/security-groups/dbonly')).state.members).toBe(1)
        const jobOf = (name: string) => b.send('GET', `/backup-jobs/${name}`)
        expect(await jobOf('by-name')).toMatchObject({
          config: { excludedDisks: [{ vmId: db.id }] },
          state: { vms: 1 },
        })
        expect(await jobOf('by-folder')).toMatchObject({ state: { vms: 1 } })
        expect(await jobOf('others')).toMatchObject({ state: { vms: 0 } })
      } finally {
        await b.close()
      }
    },
    60_000,
  )

  it('a VM that would be unfiltered joins the group with the name of its former one', async () => {
    const b = await backupSite('bravo', a.storage)
    try {
      await b.send('POST', '/security-groups', { name: 'DBonly' })
      const log = await b.done(await restoreOf(b, 'db'), { identity: 'copy', poolId: 'local' })
      expect(log).toContain('Folder: shop becomes none')
      expect((await b.send('GET', '/security-groups/dbonly')).state.members).toBe(1)
    } finally {
      await b.close()
    }
  }, 60_000)
})
