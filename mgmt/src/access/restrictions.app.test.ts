import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { VmShownDisk } from '../model/vms/device-config.schema.ts'
import { type Customer, type Provider, provider } from '../testing/customers.ts'
import { created, uploadedIso } from '../testing/tenants.ts'

/** What the provider has set or withdrawn holds, whichever way a member takes. */

let t: Provider
let admin: Customer
let acme: Customer

const GRANTED = { cpuPriority: 'high', pinnedCpus: '0', startOrder: { position: 1 }, resourcePoolId: 'gold' }
const WITHDRAWN = { cpuPriority: 'normal', pinnedCpus: '', startOrder: null, resourcePoolId: null }
const THROTTLED = { cpuLimitPercent: 20, disks: [{ limits: { iops: 100 } }] }

const newVm = (name: string, more: object = {}) =>
  acme.createVm({ name, cpus: 1, memoryMiB: 256, disks: [{ name: 'root', sizeGiB: 1 }], ...more })
const configOf = async (name: string) => (await admin.get(`/vms/${name}`)).config
async function throttle(name: string) {
  await admin.change(`/vms/${name}`, { cpuLimitPercent: 20 })
  await admin.change(`/vms/${name}/disks/root`, { limits: { iops: 100 } })
}
const withdraw = (name: string) => admin.change(`/vms/${name}`, { ...WITHDRAWN, pinnedCpus: null })
async function backUp(vmId: string): Promise<string> {
  await admin.run(`/vms/${vmId}/actions/back-up`, { backupTargetId: 'vault' })
  const [backup] = (await acme.get(`/backups?vmId=${vmId}`)).items
  return `/backup-targets/${backup.backupTargetId}/backups/${backup.id}/actions/restore`
}

beforeAll(async () => {
  t = await provider()
  admin = t.admin
  await uploadedIso(admin, 'licensed')
  await admin.run('/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' } })
  await created(admin, '/resource-pools', { name: 'gold' })
  const location = { type: 'nfs', server: 'nas.example:/backups' }
  await admin.run('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
  acme = await t.customer('acme', { imageIds: ['licensed'], poolIds: ['nas'] })
})
afterAll(() => t.host.close())

describe('a withdrawn setting', () => {
  it('does not return with a revert, a clone of a snapshot or a restore', async () => {
    const { id } = await newVm('web', { cdromImageId: 'licensed' })
    await admin.change('/vms/web', GRANTED)
    await acme.run('/vms/web/snapshots', { name: 'generous' })
    const restore = await backUp(id)
    await withdraw('web')
    await throttle('web')
    await admin.change('/vms/web', { cdromImageId: null })
    await admin.change('/projects/acme', { imageIds: [] })
    const expected = { ...WITHDRAWN, ...THROTTLED, cdromImageId: null }

    await acme.run('/vms/web/actions/clone', { name: 'cloned', snapshotId: 'generous' })
    expect(await configOf('cloned')).toMatchObject(expected)
    await acme.run(restore, { name: 'restored' })
    expect(await configOf('restored')).toMatchObject(expected)
    await acme.run('/vms/web/snapshots/generous/actions/revert', { discardCurrentState: true })
    expect(await configOf('web')).toMatchObject(expected)
    await acme.completed(acme.send('DELETE', '/vms/web/snapshots/generous'))
    await acme.run(restore, { replaceVmId: id })
    expect(await configOf('web')).toMatchObject(expected)
    await admin.run(restore, { replaceVmId: id })
    expect(await configOf('web')).toMatchObject({ ...WITHDRAWN, ...THROTTLED })

    await acme.completed(acme.send('DELETE', '/vms/web'))
    await acme.run(restore, {})
    expect(await configOf('web')).toMatchObject({ ...WITHDRAWN, cdromImageId: null })
  })

  it('does not return with saved memory, even if it was only pending then', async () => {
    await newVm('warm')
    await admin.change('/vms/warm', { pinnedCpus: '0' })
    await acme.run('/vms/warm/actions/start')
    await admin.change('/vms/warm', { pinnedCpus: null })
    await acme.run('/vms/warm/snapshots', { name: 'pinned', memory: true })
    await acme.run('/vms/warm/actions/reboot')
    expect(
      await acme.outcome('POST', '/vms/warm/snapshots/pinned/actions/revert', { discardCurrentState: true }),
    ).toMatch(/^403 .*CPU pinning/)

    await admin.change('/vms/warm', { cpuPriority: 'high' })
    await acme.run('/vms/warm/snapshots', { name: 'fast', memory: true })
    await admin.change('/vms/warm', { cpuPriority: 'low' })
    await throttle('warm')
    await acme.run('/vms/warm/snapshots/fast/actions/revert', { discardCurrentState: true })
    const { config, state } = await admin.get('/vms/warm')
    expect(config).toMatchObject({ cpuPriority: 'low', ...THROTTLED })
    expect(state).toMatchObject({ power: 'running', pending: [] })
  })

  it('does not return in the default project either, except for an administrator', async () => {
    await admin.createVm({ name: 'plain', disks: [{ sizeGiB: 1 }], cpuPriority: 'high' })
    await admin.run('/vms/plain/snapshots', { name: 'fast' })
    await admin.change('/vms/plain', { cpuPriority: 'normal' })
    const owner = await t.granted('owner', { roleId: 'vm-administrator', vmId: 'plain' })
    await owner.run('/vms/plain/snapshots/fast/actions/revert', { discardCurrentState: true })
    expect((await configOf('plain')).cpuPriority).toBe('normal')
    await admin.run('/vms/plain/snapshots/fast/actions/revert', { discardCurrentState: true })
    expect((await configOf('plain')).cpuPriority).toBe('high')
  })
})

it("a member's clone of a template loses what was granted, and keeps what restricts it", async () => {
  await newVm('golden')
  await admin.change('/vms/golden', { ...GRANTED, hugePages: true, template: true })
  await acme.run('/vms/golden/actions/clone', { name: 'ordinary' })
  const { resourcePoolId } = await configOf('golden')
  expect(await configOf('ordinary')).toMatchObject({ ...WITHDRAWN, hugePages: false, resourcePoolId })
  await admin.change('/vms/ordinary', { cpuPriority: 'low' })
  await acme.run('/vms/ordinary/actions/clone', { name: 'slow' })
  expect((await configOf('slow')).cpuPriority).toBe('low')
})

describe('a limit', () => {
  const RAISED = /^403 An administrator has set/

  it('that a member has set can be raised and removed, also in the default project', async () => {
    await admin.createVm({ name: 'lent', memoryMiB: 256, disks: [{ name: 'root', sizeGiB: 1 }] })
    const borrower = await t.granted('borrower', { roleId: 'vm-administrator', vmId: 'lent' })
    await borrower.change('/vms/lent', { cpuLimitPercent: 20, disks: [{ name: 'root', limits: { iops: 100 } }] })
    await newVm('own', { cpuLimitPercent: 20, disks: [{ name: 'root', sizeGiB: 1, limits: { iops: 100 } }] })
    for (const [member, name] of [
      [borrower, 'lent'],
      [acme, 'own'],
    ] as const) {
      await admin.change(`/vms/${name}`, { ...(await configOf(name)), description: 'only repeats the limits' })
      await member.change(`/vms/${name}`, { cpuLimitPercent: 50, disks: [{ name: 'root', limits: { iops: 200 } }] })
      await member.change(`/vms/${name}`, { cpuLimitPercent: null })
      await member.change(`/vms/${name}/disks/root`, { limits: {} })
      const { cpuLimitPercent, disks } = await configOf(name)
      expect(cpuLimitPercent).toBe(100)
      expect(disks[0].limits).toEqual({})
    }
  })

  it('that an administrator gave a new VM or disk also holds for its clones, until it is removed', async () => {
    const disk = { sizeGiB: 1, limits: { iops: 100 } }
    const wanted = { projectId: 'acme', memoryMiB: 256, cpuLimitPercent: 20, disks: [{ name: 'root', ...disk }] }
    await admin.createVm({ name: 'plan', ...wanted })
    await admin.run('/vms/plan/disks', { name: 'data', ...disk })
    await acme.run('/vms/plan/actions/clone', { name: 'plan-copy' })
    for (const vm of ['/vms/plan', '/vms/plan-copy']) {
      expect(await acme.outcome('PATCH', vm, { cpuLimitPercent: 21 })).toMatch(RAISED)
      for (const name of ['root', 'data'])
        expect(await acme.outcome('PATCH', `${vm}/disks/${name}`, { limits: {} })).toMatch(RAISED)
    }
    expect(JSON.stringify([await configOf('plan'), await acme.get('/volumes')])).not.toMatch(/ceiling/i)
    await admin.change('/vms/plan', { cpuLimitPercent: null })
    await admin.change('/vms/plan/disks/root', { limits: {} })
    for (const limit of [10, 90]) {
      await acme.change('/vms/plan', { cpuLimitPercent: limit })
      await acme.change('/vms/plan/disks/root', { limits: { iops: limit * 10 } })
    }
  })

  it('that an administrator has set can be lowered by a member, and raised again up to that value', async () => {
    await newVm('noisy')
    await throttle('noisy')
    for (const cpuLimitPercent of [21, 100, null])
      expect(await acme.outcome('PATCH', '/vms/noisy', { cpuLimitPercent })).toMatch(RAISED)
    for (const limits of [{}, { iops: 101 }, { mibPerSecond: 1 }, { iops: 100, burstIops: 9000 }]) {
      expect(await acme.outcome('PATCH', '/vms/noisy/disks/root', { limits })).toMatch(RAISED)
      expect(await acme.outcome('PATCH', '/vms/noisy', { disks: [{ name: 'root', limits }] })).toMatch(RAISED)
    }
    await acme.change('/vms/noisy', await configOf('noisy'))
    await acme.change('/vms/noisy', {
      cpuLimitPercent: 10,
      disks: [{ name: 'root', limits: { iops: 50, mibPerSecond: 5 } }],
    })
    expect(await acme.outcome('PATCH', '/vms/noisy/disks/root', { limits: { iops: 101 } })).toMatch(RAISED)
    await acme.change('/vms/noisy', { cpuLimitPercent: 20, disks: [{ name: 'root', limits: { iops: 100 } }] })
  })

  it('stays with a volume that is detached and attached again', async () => {
    const { config } = await newVm('shuffled')
    const volumeId = config.disks[0]?.volumeId
    await acme.run('/vms/shuffled/snapshots', { name: 'free' })
    await throttle('shuffled')
    await acme.completed(acme.send('DELETE', '/vms/shuffled/disks/root'))
    expect(await acme.outcome('POST', '/vms/shuffled/disks', { volumeId, limits: {} })).toMatch(RAISED)
    expect(await acme.outcome('POST', '/vms', { name: 'next', disks: [{ volumeId, limits: {} }] })).toMatch(RAISED)
    await acme.run('/vms/shuffled/snapshots/free/actions/revert', { discardCurrentState: true })
    expect(await configOf('shuffled')).toMatchObject(THROTTLED)
    expect(await acme.outcome('PATCH', '/vms/shuffled/disks/root', { limits: {} })).toMatch(RAISED)
    await acme.completed(acme.send('DELETE', '/vms/shuffled/disks/root'))
    await acme.run('/vms/shuffled/disks', { name: 'again', volumeId, limits: { iops: 50 } })
    expect(await acme.outcome('PATCH', '/vms/shuffled/disks/again', { limits: {} })).toMatch(RAISED)
  })

  it('can be raised where the project allows it, but that of the project holds for every disk', async () => {
    const trusted = await t.customer('trusted', { membersRaiseLimits: true })
    const wanted = { cpuLimitPercent: 20, start: true, disks: [{ name: 'root', sizeGiB: 1, limits: { iops: 100 } }] }
    await admin.createVm({ name: 'free', projectId: 'trusted', ...wanted })
    await trusted.change('/vms/free', { cpuLimitPercent: null, disks: [{ name: 'root', limits: { iops: 9000 } }] })
    await trusted.run('/vms/free/disks', { sizeGiB: 1 })
    // A disk without limits of its own shows those in the hypervisor.
    const shown = async () => (await configOf('free')).disks.map(({ limits }: VmShownDisk) => limits?.iops)

    await admin.change('/projects/trusted', { diskLimits: { iops: 500 } })
    await expect.poll(shown).toEqual([9000, 500])
    await trusted.run('/vms/free/disks', { sizeGiB: 1 })
    expect(await shown()).toEqual([9000, 500, 500])
    expect((await trusted.get('/vms/free')).state.pending).toEqual([])
    await admin.change('/projects/trusted', { diskLimits: {} })
    await expect.poll(shown).toEqual([9000, undefined, undefined])
  })
})

it('a pool that is no longer shared takes no more data', async () => {
  const { id, config } = await newVm('stored', { disks: [{ sizeGiB: 1, poolId: 'nas' }] })
  const volume = `/volumes/${config.disks[0]?.volumeId}`
  const restore = await backUp(id)
  await admin.change('/projects/acme', { poolIds: [] })
  const UNSHARED = /^400 .*not shared with the project/
  expect(await acme.outcome('POST', '/vms/stored/actions/clone', { name: 'more' })).toMatch(UNSHARED)
  expect(await acme.outcome('POST', '/vms/stored/actions/clone', { name: 'more', linked: true })).toMatch(UNSHARED)
  expect(await acme.outcome('POST', `${volume}/actions/clone`, { name: 'more' })).toMatch(UNSHARED)
  expect(await acme.outcome('PATCH', volume, { sizeBytes: 500 * 2 ** 30 })).toMatch(UNSHARED)
  await acme.change(volume, { description: 'still mine', sizeBytes: 2 ** 30 })
  await acme.run(restore, { name: 'elsewhere' })
  expect((await configOf('elsewhere')).disks[0].poolId).toBe(await admin.idOf('/pools', 'local'))
})

it('a grant on one VM does not decide on its security groups', async () => {
  await created(acme, '/security-groups', { name: 'locked-down', tags: ['dmz'] })
  await created(acme, '/security-groups', { name: 'trusted', tags: ['inner'] })
  await newVm('guest', { tags: ['dmz'] })
  const owner = await t.granted('guest-owner', { roleId: 'vm-administrator', vmId: 'guest' })
  expect(await owner.outcome('PATCH', '/vms/guest', { tags: [] })).toMatch(/^403 .*security groups/)
  expect(await owner.outcome('PATCH', '/vms/guest', { tags: ['dmz', 'INNER'] })).toMatch(/^403 .*security groups/)
  await owner.change('/vms/guest', { tags: ['DMZ', 'mine'] })
  await acme.change('/vms/guest?acceptLoss=filter', { tags: [] })
})
