import { randomUUID } from 'node:crypto'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { addDisks, diskOf, guestWrites, type WaveSite, waveSite } from '../../testing/waves.ts'
import type { SimSourceVm } from '../sources/source.driver.sim.ts'
import type { SourceUse } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'

const SOON = { timeout: 60_000 }
const signal = AbortSignal.any([])
let t: WaveSite

function watchCalls(before?: WaveSite['estate']['before']): string[] {
  const calls: string[] = []
  t.estate.before = (call, vmId) => calls.push(call) && before?.(call, vmId)
  return calls
}
const countOf = (calls: string[], name: string) => calls.filter(call => call === name).length
const unavailable = () => Promise.reject(new SourceError('unavailable', 'The host is not responding.'))
const backUp = ({ facts }: SimSourceVm) => t.vmware.createSnapshot(facts.ref, 'backup', signal)
const titlesOfProblems = async () => (await t.waves().watch.problems()).map(({ title }) => title).join()
function deny(vm: SimSourceVm, ...uses: SourceUse[]): void {
  vm.access = { cannot: Object.fromEntries(uses.map(use => [use, new SourceError('privilege', `Allow ${use}.`)])) }
}
function takeStopped() {
  const vm = t.take()
  vm.facts.power = 'off'
  return vm
}

beforeAll(async () => {
  t = await waveSite(50)
})
afterEach(() => void watchCalls())
afterAll(() => t.close())

describe('the check before the downtime', () => {
  it.each<[string, string, (vm: SimSourceVm) => unknown, RegExp]>([
    ['has more memory than the host', 'cold', vm => Object.assign(vm.facts, { memoryMiB: 2 ** 19 }), /would not start/],
    ['cannot be read', 'cold', vm => deny(vm, 'export', 'readFiles'), /cannot be read/],
    ['could not be disconnected', 'cold', vm => deny(vm, 'reconfigure'), /cannot be disconnected/],
    ['could not be powered on again', 'cold', vm => deny(vm, 'powerOn'), /Allow powerOn/],
    ['runs vCenter', 'cold', vm => Object.assign(vm, { access: { isServer: true } }), /runs the vCenter/],
    ['has passed its ID on', 'cold', vm => Object.assign(vm.facts, { instanceUuid: randomUUID() }), /another VM/],
    ['has no readable files', 'instant', vm => deny(vm, 'readFiles'), /allow a full copy/],
    ['has got a snapshot', 'instant', backUp, /snapshots.*allow a full copy/],
    ['has got a snapshot', 'warm', backUp, /snapshots.*allow a full copy/],
    ['does not tell its changes', 'warm', vm => deny(vm, 'readChanges'), /allow a full copy/],
  ])('refuses a VM that %s, with the method %s', async (_, method, change, reason) => {
    const vm = t.take()
    const wave = await t.createWave([vm], { method })
    if (method === 'warm') await wave.done('copy')
    await change(vm)
    const calls = watchCalls()
    const [{ obstacles }] = (await wave.ask('check-cutover')).vms
    expect(obstacles).toEqual([expect.stringMatching(reason)])
    expect(await wave.failure('cut-over', { force: true })).toContain(obstacles[0])
    expect(calls.join()).not.toMatch(/shutDown|powerOff|reconfigure/)
  })

  it('counts the earlier VMs, and forgets a snapshot that has been removed', async () => {
    const [first, second] = [t.take(), t.take()]
    for (const { facts } of [first, second]) facts.memoryMiB = 80 * 1024
    await backUp(first)
    const wave = await t.createWave([first, second], { method: 'instant' })
    await t.waves().watch.lookNow()
    expect(await wave.vms()).toMatchObject([{ atCutover: 'everything' }, { atCutover: 'stream' }])
    await t.vmware.removeSnapshots(first.facts.ref, 'backup', signal)
    expect((await wave.ask('check-cutover')).vms).toMatchObject([
      { method: 'stream', warnings: [] },
      { obstacles: [expect.stringMatching(/memory budget/)] },
    ])
  })

  it('refuses a return that could not power the source on, and reports a source that runs too', async () => {
    const vm = t.take()
    const wave = await t.createWave([vm])
    await wave.done('cut-over')
    deny(vm, 'powerOn')
    expect((await wave.ask('check-return')).vms).toMatchObject([{ obstacles: [expect.stringMatching(/powerOn/)] }])
    expect(await wave.failure('return')).toMatch(/Allow powerOn/)
    await t.expectCutOver(vm)
    for (const power of ['on', 'off'] as const) {
      vm.facts.power = power
      await t.waves().watch.lookNow()
      expect((await titlesOfProblems()).includes(`${vm.facts.name} is running in VMware`)).toBe(power === 'on')
    }
  })
})

describe('the copy of a stopped VM', () => {
  /** Writes without any sign of it in what VMware reports. */
  function writeUnreported(vm: SimSourceVm): void {
    const { version } = diskOf(vm)
    diskOf(vm).write(0, Buffer.from('newer'))
    diskOf(vm).version = version
  }

  it.each(['running', 'seen running', 'different in a sample', 'without telling IDs', 'reported late'])(
    'is not used for a source that is %s',
    async sign => {
      const vm = takeStopped()
      vm.hidesChanges = sign === 'without telling IDs'
      if (sign !== 'different in a sample') deny(vm, 'readFiles')
      const wave = await t.createWave([vm])
      await wave.done('copy')
      writeUnreported(vm)
      if (sign.endsWith('running')) vm.facts.power = 'on'
      if (sign === 'seen running') {
        await t.waves().watch.lookNow()
        vm.facts.power = 'off'
      }
      if (sign === 'reported late') watchCalls(call => call === 'reconfigure' && diskOf(vm).version++)
      await wave.done('cut-over', { start: false })
      await t.expectCutOver(vm, 'off')
    },
  )

  it('is exported again after a broken export, instead of being read with all its zeros', async () => {
    const wave = await t.createWave([takeStopped()])
    const calls = watchCalls(call => call === 'read' && countOf(calls, call) === 2 && unavailable())
    await wave.done('copy')
    expect([countOf(calls, 'exportDisks'), countOf(calls, 'openFlatDisk')]).toEqual([2, 0])
  })
})

describe('the copy of a running VM', () => {
  it('reads its disks side by side, and after a failure only the unfinished one, from the same snapshot', async () => {
    const vm = t.take()
    addDisks(vm, 3)
    const wave = await t.createWave([vm])
    const all = Promise.withResolvers<void>()
    // The first disk has two blocks, and the others have one.
    const calls = watchCalls(call => {
      if (call !== 'read' || countOf(calls, call) === 1) return
      if (countOf(calls, call) !== 5) return all.promise
      all.resolve()
      return unavailable()
    })
    await wave.done('copy')
    expect(countOf(calls, 'read')).toBeOneOf([6, 7])
    expect([countOf(calls, 'createSnapshot'), vm.snapshots]).toEqual([1, []])
  })

  it('fails after a few attempts with one snapshot, and keeps the earlier copy', async () => {
    const vm = t.take()
    const wave = await t.createWave([vm])
    await wave.done('copy')
    const [before] = await wave.vms()
    const calls = watchCalls(call => call === 'read' && unavailable())
    expect(await wave.failure('copy')).toMatch(/not responding/)
    await expect.poll(() => vm.snapshots, SOON).toEqual([])
    expect([countOf(calls, 'createSnapshot'), (await wave.vms())[0]?.copiedAt]).toEqual([1, before?.copiedAt])
  })

  it('catches up several times, and is exported when its host keeps the base file locked', async () => {
    const vm = t.take()
    const wave = await t.createWave([vm], { method: 'warm' })
    await wave.done('copy')
    for (const isLocked of [true, false, false]) {
      guestWrites(vm)
      const calls = watchCalls(call => {
        if (call !== 'openBaseDisk') return
        guestWrites(vm)
        if (isLocked) throw new SourceError('busy', 'The file is locked.')
      })
      await wave.done('copy')
      expect(calls.includes('exportDisks')).toBe(isLocked)
    }
    await wave.done('cut-over')
    await t.expectCutOver(vm)
  })
})

describe('a cutover', () => {
  it('keeps the power states, there and back, and uses the chosen disk bus', async () => {
    const [on, off] = [t.take(), takeStopped()]
    const wave = await t.createWave([on, off], { diskBuses: [{ vm: off.facts.name, bus: 'sata' }] })
    const all = await wave.ask('check-cutover', { keepPowerState: false })
    expect(all.vms).toMatchObject([{ willStart: true }, { willStart: true }])
    expect((await wave.ask('check-cutover')).vms).toMatchObject([{ willStart: true }, { willStart: false }])
    await wave.done('cut-over')
    await t.expectCutOver(on)
    await t.expectCutOver(off, 'off')
    expect((await t.vmOf(off)).config.disks).toMatchObject([{ bus: 'sata' }])
    await wave.done('return')
    expect([on.facts.power, off.facts.power]).toEqual(['on', 'off'])
  })

  it('restores its source and those of later VMs when a disk stays unreadable', async () => {
    const vms = [t.take(), t.take(), t.take()]
    const wave = await t.createWave(vms)
    const shutDown: unknown[] = []
    watchCalls((call, vmId) =>
      call === 'shutDown' ? shutDown.push(vmId) : call === 'read' && vmId === vms[0]?.facts.ref && unavailable(),
    )
    expect(await wave.failure('cut-over')).toMatch(/3 of 3 VMs.*not responding.*comes before it/)
    expect(vms.map(({ facts }) => facts.power)).toEqual(['on', 'on', 'on'])
    expect(shutDown).not.toContain(vms[2]?.facts.ref)
  })

  it.each(['is cancelled', 'finds it running after a restart'])('leaves its source running when it %s', async end => {
    const vm = t.take()
    const wave = await t.createWave([vm])
    const calls = watchCalls(() => calls.includes('read') && unavailable())
    await wave.ask('cut-over', { force: true })
    await expect.poll(titlesOfProblems, SOON).toMatch(/not making progress/)
    if (end === 'is cancelled') await wave.done('cancel')
    else {
      await t.restart()
      Object.assign(vm.facts, { power: 'on', areToolsRunning: false })
    }
    const later = watchCalls()
    await expect
      .poll(wave.vms, SOON)
      .toMatchObject([{ status: 'planned', action: null, notes: [expect.stringMatching(/undone/)] }])
    expect([vm.facts.power, /shutDown|powerOff/.test(later.join())]).toEqual(['on', false])
  })

  it.each(['cancel', 'return'])('powers its source on again that was still shutting down at a %s', async verb => {
    const vm = t.take()
    vm.facts.areToolsRunning = false
    const wave = await t.createWave([vm])
    await wave.ask('cut-over')
    await expect.poll(wave.vms, SOON).toMatchObject([{ step: expect.stringMatching(/Waiting for you/) }])
    await wave.ask(verb)
    await expect.poll(wave.vms, SOON).toMatchObject([{ step: expect.stringMatching(/may be shutting down/) }])
    vm.facts.power = 'off'
    await expect.poll(wave.vms, SOON).toMatchObject([{ action: null }])
    expect(vm.facts.power).toBe('on')
  })

  it('goes on streaming below the snapshot of a backup, also after a broken connection', async () => {
    const vm = t.take()
    const wave = await t.createWave([vm], { method: 'instant' })
    watchCalls(async call => {
      if (call !== 'read' || (await wave.vms())[0]?.status !== 'streaming' || vm.snapshots.length > 0) return
      await backUp(vm)
      await unavailable()
    })
    await wave.done('cut-over')
    expect(vm.snapshots).not.toEqual([])
    await t.vmware.removeSnapshots(vm.facts.ref, 'backup', signal)
    await t.expectCutOver(vm)
  })

  it('keeps a streaming VM, and continues its stream, when its forced return is refused', async () => {
    const vm = t.take()
    const wave = await t.createWave([vm], { method: 'instant' })
    const calls = watchCalls(async call => {
      if (call === 'powerOn') throw new SourceError('refused', 'There is not enough memory.')
      if (call === 'read' && !calls.includes('powerOn') && (await wave.vms())[0]?.status === 'streaming')
        await unavailable()
    })
    await wave.ask('cut-over')
    await expect.poll(wave.vms, SOON).toMatchObject([{ status: 'streaming', problem: expect.any(String) }])
    expect(await wave.failure('return', { force: true })).toMatch(/not enough memory/)
    await t.expectCutOver(vm)
  })
})

it('a guest that never leaves its firmware does not count as tested', async () => {
  const vm = t.take()
  const wave = await t.createWave([vm], { renames: [{ vm: vm.facts.ref, name: 'stuck-no-agent' }] })
  await wave.done('copy')
  expect(await wave.failure('test', { bootSeconds: 1 })).toMatch(/never left its firmware/)
  expect(await wave.vms()).toMatchObject([{ status: 'copied', lastTest: { status: 'failed' } }])
  expect(await wave.failure('cut-over')).toMatch(/Its last test has failed/)
  expect(vm.facts.power).toBe('on')
  await wave.done('cut-over', { ignoreFailedTest: true, start: false })
  expect(await wave.vms()).toMatchObject([{ status: 'cut-over' }])
})

it('a return does not shut down a VM that was started here again while VMware was silent', async () => {
  const vm = t.take()
  const wave = await t.createWave([vm])
  await wave.done('cut-over')
  watchCalls(call => call === 'powerOn' && t.done(`/vms/${vm.facts.name}/actions/start`).then(unavailable))
  expect(await wave.failure('return')).toMatch(/started here meanwhile/)
  await t.expectCutOver(vm)
})
