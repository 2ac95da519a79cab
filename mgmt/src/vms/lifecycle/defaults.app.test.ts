import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { setLevel } from '../../testing/api-client.ts'
import { type Customer, type Provider, provider } from '../../testing/customers.ts'
import { created } from '../../testing/tenants.ts'

/** Requests without options neither delete nor expose more than they name. */

let t: Provider
let admin: Customer

beforeAll(async () => {
  t = await provider()
  admin = t.admin
})
afterAll(() => t.host.close())

const namesOf = async (path: string, api = admin): Promise<string[]> =>
  (await api.get(path)).items.map(({ name }: { name: string }) => name)
const vm = (name: string, more: object = {}, api = admin) => api.createVm({ name, disks: [{ sizeGiB: 1 }], ...more })
const volume = (name: string) => admin.run('/volumes', { name, sizeBytes: 2 ** 30 })
const remove = (path: string) => admin.completed(admin.send('DELETE', path))

describe('deleting a VM', () => {
  test.each([4, 5])('keeps the volumes that were only attached, also after a revert, at level %i', async level => {
    setLevel(t.host, level)
    const name = `tmp${level}`
    await vm(name, { disks: [{ sizeGiB: 1 }, { volumeId: await volume(`archive${level}`) }] })
    await admin.run(`/vms/${name}/disks`, { volumeId: await volume(`later${level}`) })
    await admin.run(`/vms/${name}/disks`, { sizeGiB: 1 })
    await admin.run(`/vms/${name}/snapshots`, { name: 'one' })
    await admin.run(`/vms/${name}/snapshots/one/actions/revert`, {})
    const { config } = await admin.get(`/vms/${name}`)
    expect(config.disks.map((disk: { attached?: true }) => disk.attached)).toEqual([undefined, true, true, undefined])

    // The volumes of a clone are all its own.
    await admin.run(`/vms/${name}/actions/clone`, { name: `copy${level}`, linked: true })
    await remove(`/vms/copy${level}`)
    await remove(`/vms/${name}`)
    const left = (await namesOf('/volumes')).filter(each => each.includes(String(level)))
    expect(left.sort()).toEqual([`archive${level}`, `later${level}`])
  })
})

describe('a new disk', () => {
  test('goes to the pool of the first one, also in the request that creates the VM', async () => {
    const poolId = await admin.run('/pools', {
      name: 'nas',
      source: { type: 'nfs', server: 'nas.example', path: '/vms' },
    })
    await vm('db', { disks: [{ sizeGiB: 1, poolId }, { sizeGiB: 1 }] })
    await admin.run('/vms/db/disks', { sizeGiB: 1 })
    expect((await admin.get('/vms/db')).config.disks).toMatchObject([{ poolId }, { poolId }, { poolId }])
  })
})

describe('a clone', () => {
  test('joins the groups that name its source, and has its current tags', async () => {
    const { id } = await vm('sql')
    await admin.run('/vms/sql/snapshots', { name: 'untagged' })
    await admin.change('/vms/sql', { tags: ['closed'] })
    await created(admin, '/security-groups', { name: 'by-name', vmIds: [id] })
    await created(admin, '/security-groups', { name: 'by-tag', tags: ['closed'] })
    await created(admin, '/security-groups', { name: 'other' })
    const snapshotId = await admin.idOf('/vms/sql/snapshots', 'untagged')
    await admin.run('/vms/sql/actions/clone', { name: 'sql-copy', count: 30, linked: true, snapshotId })
    const members = async (name: string) => (await admin.get(`/security-groups/${name}`)).state.members
    expect(await Promise.all(['by-name', 'by-tag', 'other'].map(members))).toEqual([31, 31, 0])
  })
})

describe('a revert', () => {
  test('saves the current state under a free name, and keeps the protective settings', async () => {
    await vm('app', { cpus: 1 })
    await admin.run('/vms/app/snapshots', { name: 's' })
    await admin.change('/vms/app', { cpus: 2, restartElsewhere: false, minMemoryMiB: 512 })
    await admin.run('/vms/app/snapshots/s/actions/revert', {})
    await admin.run('/vms/app/snapshots/s/actions/revert', {})
    await admin.run('/vms/app/snapshots/s/actions/revert', { discardCurrentState: true })
    expect(await namesOf('/vms/app/snapshots')).toEqual(['s', 'Before reverting to s', 'Before reverting to s (2)'])
    expect((await admin.get('/vms/app')).config).toMatchObject({ cpus: 1, restartElsewhere: false, minMemoryMiB: 512 })
    const both = { saveAs: 'x', discardCurrentState: true }
    expect(await admin.outcome('POST', '/vms/app/snapshots/s/actions/revert', both)).toMatch(/^400 /)
  })

  test('saves the current state beyond the quota, unless that is to be kept under a name', async () => {
    const acme = await t.customer('acme', {}, { snapshots: 1 })
    await vm('shop', {}, acme)
    await acme.run('/vms/shop/snapshots', { name: 's' })
    const path = '/vms/shop/snapshots/s/actions/revert'
    expect(await acme.outcome('POST', path, { saveAs: 'mine' })).toMatch(
      /cannot be saved, so nothing is reverted.*discard/,
    )
    await acme.run(path, {})
    expect(await namesOf('/vms/shop/snapshots', acme)).toEqual(['s', 'Before reverting to s'])
  })
})
