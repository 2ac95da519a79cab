import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { diskOf, guestWrites, MIB, type WaveSite, waveSite } from '../../testing/waves.ts'
import { SourceError } from '../sources/source.errors.ts'

const SOON = { timeout: 60_000 }
let t: WaveSite

const namesIn = async (path: string): Promise<string[]> =>
  (await t.send('GET', path)).items.map(({ name }: { name: string }) => name)

/** Records the calls to VMware from now on, and runs `before` for each. */
function watchCalls(before?: WaveSite['estate']['before']): string[] {
  const calls: string[] = []
  t.estate.before = (call, vmId) => calls.push(call) && before?.(call, vmId)
  return calls
}
function takeStopped() {
  const vm = t.take()
  vm.facts.power = 'off'
  return vm
}
function unavailable(): never {
  throw new SourceError('unavailable', 'vCenter is restarting.')
}
/** From the first read of a VM's disk on, all calls about that VM fail. */
function failFromFirstRead(only?: string): string[] {
  const failing = new Set<string | undefined>()
  return watchCalls((call, vmId) => {
    if (call === 'read' && vmId === (only ?? vmId)) failing.add(vmId)
    if (failing.has(vmId)) unavailable()
  })
}

beforeAll(async () => {
  t = await waveSite(30)
})
afterEach(() => void watchCalls())
afterAll(() => t.close())

it('copies running VMs, tests them, cuts them over with their changes, and returns one', async () => {
  const [db, web] = [t.take(), t.take()]
  const wave = await t.createWave([db, web], { method: 'warm' })
  expect((await wave.ask('test')).message).toBe('Not possible: "app-0" has not been copied yet.')
  await wave.done('copy')
  expect(await wave.vms()).toMatchObject(Array(2).fill({ status: 'copied', atCutover: 'changes' }))
  expect([db.facts.power, db.snapshots, await namesIn('/vms')]).toEqual(['on', [], []])
  expect((await t.send('POST', '/vms', { name: 'early', disks: [{ volumeId: 'app-0-disk-1' }] })).message).toMatch(
    /belongs to the wave/,
  )
  expect((await t.send('DELETE', '/volumes/app-0-disk-1')).code).toBe('in_use')
  const [source] = (await t.send('GET', '/vmware-sources')).items
  expect((await t.send('DELETE', `/vmware-sources/${source.id}?dryRun=true`)).details).toMatchObject({
    usedBy: [{ kind: 'import-waves' }],
  })

  await wave.done('test', { bootSeconds: 1 })
  expect(await wave.vms()).toMatchObject(Array(2).fill({ status: 'tested', testVmId: expect.any(String) }))
  expect(await t.send('GET', `${wave.path}/screenshot?vm=app-0`)).toMatch(/^.PNG/)

  for (const vm of [db, web]) guestWrites(vm)
  const calls = watchCalls()
  const check = { method: 'changes', willStart: true, obstacles: [] }
  expect(await wave.ask('check-cutover')).toMatchObject({ vms: [check, check] })
  await wave.done('cut-over')
  for (const vm of [db, web]) await t.expectCutOver(vm)
  expect(calls).not.toContain('exportDisks')
  expect(await namesIn('/vms')).toEqual(['app-0', 'app-1'])
  expect(db.facts).toMatchObject({ notes: expect.stringMatching(/has moved/), nics: [{ startsConnected: false }] })

  await wave.done('return', { vms: ['APP-1'] })
  expect(web.facts).toMatchObject({ power: 'on', notes: 'Ask Ann', nics: [{ startsConnected: true }] })
  expect(await t.vmOf(web)).toMatchObject({ state: { power: 'off' }, config: { nics: [{ connected: false }] } })
  expect(await wave.failure('cut-over')).toMatch(/app-1/)
  expect(web.facts.power).toBe('on')
  expect(await t.send('DELETE', wave.path)).toBe('')
  expect((await namesIn('/volumes')).sort()).toEqual(['app-0-disk-1', 'app-1-disk-1'])
})

it('uses the copy of a VM that has stayed off, and never one that is out of date', async () => {
  const [idle, used] = [takeStopped(), takeStopped()]
  const wave = await t.createWave([idle, used])
  await wave.done('copy')
  guestWrites(used)
  const read = new Set<string | undefined>()
  watchCalls((call, vmId) => call === 'exportDisks' && read.add(vmId) && guestWrites(used))
  expect(await wave.failure('cut-over', { start: false })).toMatch(/1 of 2 VMs.*powered on or changed in VMware/)
  expect([...read]).toEqual([used.facts.ref])
  expect([used.facts.power, (await wave.vms())[1]?.status]).toEqual(['off', 'planned'])
  watchCalls()
  await wave.done('cut-over', { start: false })
  for (const vm of [idle, used]) await t.expectCutOver(vm, 'off')
})

it('copies everything again when change tracking was reset, or has missed a change', async () => {
  const [reset, lying] = [t.take(), t.take()]
  const wave = await t.createWave([reset, lying], { method: 'warm' })
  await wave.done('copy')
  guestWrites(reset)
  reset.facts.tracksChanges = false
  diskOf(lying).version = 0
  diskOf(lying).write(0, Buffer.from('not reported'))
  await wave.done('cut-over', { start: false, allowFullCopy: true })
  for (const vm of [reset, lying]) await t.expectCutOver(vm, 'off')
  expect(await wave.vms()).toMatchObject(Array(2).fill({ notes: [expect.stringMatching(/copied again/)] }))
})

it('leaves a VM running whose disks have changed, or whose guest cannot be asked to shut down', async () => {
  const [grown, deaf] = [t.take(), t.take()]
  const wave = await t.createWave([grown, deaf])
  await wave.done('copy')
  for (const disk of grown.facts.disks) disk.sizeBytes += MIB
  deaf.facts.areToolsRunning = false
  expect(await wave.failure('cut-over', { shutdownSeconds: 1, continueOnFailure: true })).toMatch(
    /Copy it again.*did not shut down/,
  )
  expect([grown.facts.power, deaf.facts.power]).toEqual(['on', 'on'])
  await wave.done('cut-over', { vms: [deaf.facts.ref], force: true, start: false })
  await t.expectCutOver(deaf, 'off')
  await t.send('PATCH', wave.path, { vms: [deaf.facts.ref] })
  expect(await namesIn('/volumes')).not.toContain(`${grown.facts.name}-disk-1`)
})

it('leaves a VM running that does not fit into its pool', async () => {
  const vm = t.take()
  for (const disk of vm.facts.disks) Object.assign(disk, { sizeBytes: 8 * MIB ** 2, usedBytes: 8 * MIB ** 2 })
  expect(await (await t.createWave([vm])).failure('cut-over')).toMatch(/Free up space/)
  expect(vm.facts.power).toBe('on')
})

it('reads the flat files of an ESXi with the free licence', async () => {
  const vm = takeStopped()
  watchCalls(call => {
    if (call === 'exportDisks' || call === 'reconfigure') throw new SourceError('licence', 'The licence forbids it.')
  })
  const wave = await t.createWave([vm])
  expect(await wave.failure('cut-over', { start: false })).toMatch(/The licence forbids it/)
  expect(await namesIn('/vms')).not.toContain(vm.facts.name)
  await wave.done('cut-over', { start: false, keepSourceConnected: true })
  await t.expectCutOver(vm, 'off')
  expect(await wave.vms()).toMatchObject([{ notes: [expect.stringMatching(/still connected/)] }])
})

it('waits for the window, takes two VMs of an ESXi host at a time, and cleans up after a cancellation', async () => {
  const vms = [t.take(), t.take(), t.take()]
  const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16)
  const wave = await t.createWave(vms, { window: { from: inHours(1), to: inHours(2) } })
  const calls = failFromFirstRead()
  const { taskId } = await wave.ask('copy')
  await t.deps().core.workers.idle()
  // The sources of VMs that earlier tests have cut over are watched meanwhile.
  expect(calls.filter(call => call !== 'status')).toEqual([])
  expect(await wave.vms()).toMatchObject(Array(3).fill({ step: 'Waiting for the window' }))
  await t.send('PATCH', wave.path, { window: { from: inHours(-1), to: inHours(1) } })
  const retrying = { action: 'copy', problem: 'vCenter is restarting.' }
  await expect.poll(wave.vms, SOON).toMatchObject([retrying, retrying, { step: 'Waiting for its turn' }])
  await wave.done('cancel')
  watchCalls()
  expect((await t.deps().core.tasks.wait(taskId)).error?.message).toMatch(/3 of 3 VMs.*cancelled/)
  await expect.poll(wave.vms, SOON).toMatchObject(Array(3).fill({ status: 'planned', action: null, step: null }))
  expect(vms.flatMap(({ snapshots, leases }) => [...snapshots, ...leases])).toEqual([])
})

it('shares the bandwidth limit between the VMs of a wave', async () => {
  const vms = [takeStopped(), takeStopped()]
  for (const vm of vms) diskOf(vm).write(0, Buffer.alloc(2 * MIB, 1))
  const wave = await t.createWave(vms, { bandwidthMiBps: 4 })
  const began = performance.now()
  await wave.done('copy')
  expect(performance.now() - began).toBeGreaterThan(880)
})

it('stops a VM that was started at once when its source is powered on, and deletes it only by consent', async () => {
  const vm = t.take()
  const wave = await t.createWave([vm], { method: 'instant' })
  watchCalls(async () => {
    if ((await wave.vms())[0]?.step?.includes('while the VM runs')) vm.facts.power = 'on'
  })
  expect(await wave.failure('cut-over')).toMatch(/The VM here was stopped/)
  expect((await t.vmOf(vm)).state.power).toBe('off')
  expect((await t.send('POST', `/vms/${vm.facts.name}/actions/start`)).message).toMatch(/still being copied/)
  expect((await wave.ask('return')).message).toMatch(/force the return/)
  await wave.done('return', { force: true })
  expect([...(await namesIn('/vms')), ...(await namesIn('/volumes'))].join()).not.toContain(vm.facts.name)
})

it('refuses a VM that is unknown, listed twice, or in another wave', async () => {
  const vm = t.take()
  const { name, ref } = vm.facts
  const create = async (...vms: string[]) =>
    (await t.send('POST', '/import-waves', { name: 'other', vmwareSourceId: 'vc', vms })).message
  expect(await create('nobody')).toBe('There is no VM "nobody" in VMware.')
  expect(await create(name, ref)).toMatch(/listed twice/)
  await t.createWave([vm])
  expect(await create(ref)).toMatch(/already in the wave/)
})

it('abandons a cutover whose source is gone, so that the wave can be deleted', async () => {
  const vm = t.take()
  const wave = await t.createWave([vm])
  failFromFirstRead()
  await wave.ask('cut-over')
  await expect.poll(wave.vms, SOON).toMatchObject([{ problem: 'vCenter is restarting.' }])
  expect((await t.send('DELETE', wave.path)).message).toMatch(/is being cut over/)
  await wave.done('cancel', { vms: [vm.facts.ref], abandon: true })
  expect(await t.send('DELETE', wave.path)).toBe('')
})

it('starts VMs in their order, also after VMware and the service have restarted', async () => {
  const [db, web] = [t.take(), t.take()]
  const wave = await t.createWave([db, web])
  failFromFirstRead(db.facts.ref)
  await wave.ask('cut-over', { continueOnFailure: true })
  const waiting = [{ problem: 'vCenter is restarting.' }, { step: `Waiting for ${db.facts.name} to start`, vmId: null }]
  await expect.poll(wave.vms, SOON).toMatchObject(waiting)
  await t.restart()
  watchCalls()
  await expect.poll(wave.vms, SOON).toMatchObject(Array(2).fill({ status: 'cut-over', action: null }))
  for (const vm of [db, web]) await t.expectCutOver(vm)
})
