import { expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { poolRequests } from '../system/pool-requests.ts'
import { kernelHost } from './lab/kernel-host.ts'
import { hasMark, MarkingGuest } from './lab/marking-guest.ts'
import { onKernelHost } from './lab/suite.ts'

const PASSPHRASE = 'the passphrase of the pool'

function mirrorsStage(context: StageContext): void {
  const { pool, send, done, act, disk, itemsOf, remove, until: untilPool } = poolRequests(context)
  const host = () => kernelHost(context.machine)
  let guest: MarkingGuest

  const plug = async (sizeMiB: number, ...serials: string[]) => {
    for (const serial of serials) await host().plugDisk(serial, sizeMiB)
    return await Promise.all(serials.map(async serial => (await disk(serial)).id))
  }
  const untilMirrors = (name: string, ...statuses: string[]) =>
    untilPool(name, `is ${statuses}`, ({ mirrors }) => mirrors?.map(({ status }) => status).join() === statuses.join())
  const cutPower = async (meanwhile: () => Promise<unknown>) => {
    await host().off()
    await meanwhile()
    await host().boot()
    await context.api.login(PASSWORD)
  }
  const startGuest = () =>
    until('it starts', () => context.act(guest.vm.id, 'start').then(() => true), { everyMs: 3_000 })

  it('refuses disks that are not in pairs, and mirrors a pair', async () => {
    const disks = await plug(1536, 'A', 'B')
    const create = (ids: string[]) =>
      send('/pools', { name: 'thin', source: { type: 'lvm-thin', disks: ids, mirrored: true } })
    expect((await create(disks.slice(1))).bytes.toString()).toContain('in pairs')
    await done(create(disks))
    await untilMirrors('thin', 'healthy')
    guest = await MarkingGuest.start(context, 'guest', 'thin')
    expect(['A', 'B'].map(serial => hasMark(host().fileOf(serial)))).toEqual([true, true])
  })

  it('keeps its guest running when a disk dies, and raises an alert', async () => {
    await host().pullDisk('B')
    await untilMirrors('thin', 'degraded')
    await guest.mark(context)
    await guest.expectData(context)
    const titles = async () => (await itemsOf<Alert>('/alerts')).map(({ title }) => title)
    await expect.poll(titles).toContain('Mirror degraded in the pool thin')
  })

  it('is rebuilt onto the disk that is chosen in the dialog', async () => {
    const [small] = await plug(1024, 'SMALL')
    expect((await act('thin', 'replace-disk', { disk: small })).bytes.toString()).toContain('too small')
    const [spare] = await plug(1536, 'C')
    const { page } = context.visitor
    await page.goto(`/pools/${(await pool('thin')).id}`)
    await page.getByRole('button', { name: 'Replace disk' }).click()
    await page.getByRole('radio', { name: /, C, hard disk$/ }).click()
    await context.visitor.screenshot('replacing a mirrored disk')
    await page.getByRole('button', { name: 'Replace', exact: true }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.goto('about:blank')
    await untilMirrors('thin', 'healthy')
    await untilPool('thin', 'has no task', ({ taskId }) => taskId === null)
    expect((await pool('thin')).config.source).toMatchObject({ disks: expect.arrayContaining([spare]) })
    await guest.mark(context)
  })

  it('stays offline when the old disk returns alone', async () => {
    await cutPower(async () => {
      for (const serial of ['A', 'C']) await host().pullDisk(serial)
      await host().plugDisk('B')
    })
    await untilPool('thin', 'has only an outdated disk', ({ outdated }) => outdated)
    expect(await context.run('cat /proc/mdstat')).not.toContain('raid1 sd')
  })

  it('starts from the replacement alone, with all data, although the old disk is there', async () => {
    await host().plugDisk('C')
    await untilMirrors('thin', 'degraded')
    await startGuest()
    await guest.expectData(context)
  })

  it('is rebuilt in full onto the old disk through a power cut, and grows by a pair', async () => {
    await context.run('sysctl dev.raid.speed_limit_min=1000 dev.raid.speed_limit_max=1000')
    await act('thin', 'replace-disk', { disk: (await disk('B')).id })
    await untilMirrors('thin', 'rebuilding')
    await cutPower(async () => {})
    await untilMirrors('thin', 'healthy')
    await startGuest()
    const before = (await pool('thin')).state.capacityBytes
    await done(act('thin', 'add-disks', { disks: await plug(1024, 'SMALL', 'D') }))
    await untilMirrors('thin', 'healthy', 'healthy')
    await untilPool('thin', 'has grown', ({ capacityBytes }) => capacityBytes > before)
  })

  it('uses an outdated disk once the loss is accepted, and has all that it held', async () => {
    await host().pullDisk('B')
    await untilMirrors('thin', 'degraded', 'healthy')
    await cutPower(async () => {
      await host().pullDisk('C')
      await host().plugDisk('B')
    })
    await untilPool('thin', 'has only an outdated disk', ({ outdated }) => outdated)
    const { page } = context.visitor
    await page.goto('/pools')
    await controlsOf(context).choose('thin', 'Use outdated disk')
    const question = page.getByRole('alertdialog')
    await question.getByRole('textbox').fill('thin')
    await context.visitor.screenshot('use an outdated disk')
    await question.getByRole('button', { name: 'Use outdated disk' }).click()
    await question.waitFor({ state: 'detached' })
    await page.goto('about:blank')
    await untilMirrors('thin', 'degraded', 'healthy')
    await startGuest()
    await guest.expectData(context)
    await context.act(guest.vm.id, 'stop')
  })

  it('carries an encrypted file system, which another installation adds from one disk', async () => {
    const [first, mirrorDisk] = await plug(2048, 'E', 'F')
    const source = { type: 'disk', disk: first, mirrorDisk, mirrored: true, encrypted: true }
    await done(send('/pools', { name: 'files', source, passphrase: PASSPHRASE }))
    const { id } = await pool('files')
    await done(send('/volumes', { name: 'kept', poolId: id, sizeBytes: 2 ** 20 }))
    await cutPower(() => host().pullDisk('E'))
    await untilPool('files', 'is locked', ({ locked }) => locked)
    await remove('files', '?forget=true')

    expect(await disk('F')).toMatchObject({ formerMirroredPool: { type: 'disk', id, encrypted: true } })
    const former = { type: 'disk', disk: mirrorDisk, fileSystem: id, mirrored: true, encrypted: true }
    await expect(
      done(send('/pools', { name: 'again', source: former, passphrase: 'not its passphrase' })),
    ).rejects.toThrow('Incorrect passphrase')
    await done(send('/pools', { name: 'again', source: former, passphrase: PASSPHRASE }))
    await untilMirrors('again', 'degraded')
    await expect.poll(async () => (await itemsOf(`/volumes?poolId=${(await pool('again')).id}`)).length).toBe(1)
  })

  it('leaves blank disks when it is removed, which can be mirrored again', async () => {
    await context.deleteVm(guest.vm.id)
    for (const { id } of await itemsOf<{ id: string }>(`/volumes?poolId=${(await pool('thin')).id}`))
      await done(context.api.call('DELETE', `/api/v1/volumes/${id}`, { headers: { 'if-match': '*' } }))
    await remove('thin')
    for (const serial of ['B', 'SMALL', 'D']) expect(await disk(serial)).toMatchObject({ contents: null, usedBy: null })
    const disks = await plug(2048, 'G', 'H')
    for (const source of [
      { type: 'disk', disk: disks[0], mirrorDisk: disks[1] },
      { type: 'lvm-thin', disks },
    ]) {
      await done(send('/pools', { name: 'next', source: { ...source, mirrored: true } }))
      await remove('next')
    }
  })
}

onKernelHost({ title: 'a mirrored pool', name: 'mirrored-pools', stages: [mirrorsStage] })
