import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { actionOn, type BackupSite, backupSite } from '../../../testing/backups/site.ts'
import { differingPaths, fullVmConfig } from '../../../testing/full-vm-config.ts'
import { SMALL_VM } from '../../../testing/stored-values.ts'
import { uploadedIso } from '../../../testing/tenants.ts'
import { CURRENT_SETTINGS } from '../../lifecycle/current-settings.rules.ts'

/** A VM with every field set is backed up once, and comes back in each way. The tests build on each other. */

/** The guest has to notice a restore, and each restore fills new volumes. */
const ALWAYS_NEW = ['disks.0.volumeId', 'generationId']
/** A disk that is being removed is in no backup. */
const NEVER_SAVED = ['disks.0.removal']
const OWN_IN_A_COPY = [
  ...['biosUuid', 'serialNumber', 'nics.0.id', 'nics.0.mac', 'nics.0.addresses', 'nics.0.fixedAddress'],
  ...['autostart', 'protected', 'pciDevices', 'usbDevices', 'pinnedCpus'],
]

let t: BackupSite
let id: string
let saved: VmConfig
let restore: string

const vms = () => openKind(t.deps.core, vmKind)
const configOf = async (vmId: string) => (await vms().require(vmId)).config
const expectToDiffer = (config: VmConfig, paths: readonly string[]) =>
  expect(differingPaths(saved, config)).toEqual([...paths].sort())
async function store(config: VmConfig): Promise<void> {
  const { updatedAt } = await vms().update(id, { config })
  await vi.waitUntil(async () => (await t.send('GET', `/vms/${id}`)).updatedAt === updatedAt, { timeout: 10_000 })
}

beforeAll(async () => {
  t = await backupSite('alpha')
  await t.done('/vms', { name: 'full', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }] })
  id = (await t.send('GET', '/vms/full')).id
  const { disks, nics } = await configOf(id)
  const iso = await uploadedIso(t.api, 'tools')
  const full = fullVmConfig({
    folderId: (await t.send('POST', '/folders', { name: 'shop' })).id,
    resourcePoolId: (await t.send('POST', '/resource-pools', { name: 'gold' })).id,
    cdromImageId: iso,
    driversImageId: iso,
    networkId: nics[0]?.networkId ?? '',
    volumeId: disks[0]?.volumeId ?? '',
  })
  saved = { ...full, disks: full.disks.map(({ removal: _, ...disk }) => disk) }
  expect(differingPaths(full, saved)).toEqual(NEVER_SAVED)
  await store(saved)
  await t.done('/vms/full/actions/back-up', { backupTargetId: 'vault' })
  restore = actionOn((await t.backups())[0], 'restore')
}, 60_000)
afterAll(() => t.close())

it('a copy differs in exactly the declared fields', async () => {
  await t.done(restore, { name: 'copy' })
  expectToDiffer(await configOf((await t.send('GET', '/vms/copy')).id), [...ALWAYS_NEW, ...OWN_IN_A_COPY])
})

it("a restore in place brings every field back, except today's settings", async () => {
  const [disk] = saved.disks.map(({ id, volumeId }) => ({ id, volumeId, bus: 'virtio' as const }))
  await store({ ...SMALL_VM, disks: disk ? [disk] : [] })
  await t.done(restore, { replaceVmId: id })
  const config = await configOf(id)
  for (const key of CURRENT_SETTINGS) expect(config[key], key).toEqual(SMALL_VM[key])
  const current = Object.fromEntries(CURRENT_SETTINGS.map(key => [key, saved[key]]))
  expectToDiffer({ ...config, ...current }, ALWAYS_NEW)
})

it('a takeover brings every field back, and its dry run knows of no difference', async () => {
  await t.deps.core.tasks.wait((await t.send('DELETE', '/vms/full?deleteVolumes=false')).taskId)
  const { identity, differences } = await t.send('POST', `${restore}?dryRun=true`, {})
  expect([identity, ...differences]).toEqual([
    'takeover',
    expect.stringContaining('takes over the identity'),
    'Another volume is named full-disk-1, so the restored one gets a suffix',
  ])
  await t.done(restore, {})
  expectToDiffer(await configOf(id), ALWAYS_NEW)
})
