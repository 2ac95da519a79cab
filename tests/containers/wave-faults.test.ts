import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { keepWriting, type VspherePeer } from '../lib/vsphere/peer.ts'
import { type StageContext, TASK_MS } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { KILLED_SERVICE, tolerate } from './lab/health.ts'
import { onContainer } from './lab/suite.ts'
import { addGuest, addressOf, createWave, expectCutOver, MIB, startMappedSource } from './lab/waves.ts'

/** Makes the copy of the first disk take about five minutes. */
const LATENCY_MS = 8_000

function faultsStage(context: StageContext): void {
  let peer: VspherePeer
  const killService = () => context.run('systemctl kill --signal=KILL limiquantixd')

  beforeAll(async () => {
    peer = await startMappedSource(context)
  })
  afterEach(() => {
    peer.faults.before = undefined
  })
  afterAll(async () => await peer?.close())

  it('continues after a restart of vCenter, and after a kill during the export, the test and the changes', async () => {
    tolerate(KILLED_SERVICE)
    const vm = await peer.addVm({ name: 'busy', disks: [8 * MIB], spec: { memoryMB: 128 } })
    vm.disks[0]?.write(0, randomBytes(4 * MIB))
    using _writer = keepWriting(vm)
    const faults = [
      { at: '/nfc/', cause: peer.restart },
      { at: '/nfc/', cause: killService },
      { at: 'data0.vmdk', cause: killService },
    ]
    peer.faults.before = request => faults[0] && request.includes(faults[0].at) && faults.shift()?.cause()
    const wave = await createWave(context, vm, { method: 'warm' })
    await wave.ask('copy')
    expect(await wave.until('it is copied')).toMatchObject({ status: 'copied', problem: null })
    await wave.ask('test')
    await expect.poll(() => context.virsh('list --name'), { timeout: TASK_MS }).toContain('-test-')
    await killService()
    await wave.until('the test has ended')
    await wave.ask('cut-over', { start: false })
    expect(await wave.until('it is cut over')).toMatchObject({ status: 'cut-over', problem: null, notes: [] })
    expect(faults).toEqual([])
    await expectCutOver(context, peer, vm)
    expect(await context.run('ovs-vsctl list-br; virsh list --all')).not.toMatch(/lqt|-test-/)
  })

  it('starts a VM at once, which keeps running and keeps its writes while the service is killed', async () => {
    tolerate(KILLED_SERVICE)
    const source = await addGuest(peer, 'urgent', 64)
    source.disks[1]?.write(0, randomBytes(8 * MIB))
    // The source is slow beyond the blocks that the guest boots from. It must not stop responding: when Linux resets
    // its disk controller, QEMU waits for the read that the copy has pending.
    const range = () => peer.requests.at(-1)?.headers.range?.match(/\d+/g)?.map(Number) ?? []
    const isSlow = ([start = 0, end = 0]: number[]) => start >= 64 * MIB && end - start > 2 * MIB
    peer.faults.before = () => isSlow(range()) && delay(LATENCY_MS)
    const wave = await createWave(context, source, { method: 'instant' })
    await wave.ask('cut-over')
    expect(await wave.until('it runs', ({ progress }) => progress)).toMatchObject({
      status: 'streaming',
      problem: null,
    })
    const vm = await context.vm('urgent')
    {
      using serial = await guestConsole(context, vm)
      expect((await serial.command('addr', /addr=(.*)\r/))[1]).toBe(addressOf(64))
      await serial.command('write after the cutover', /stored/)
    }
    const boot = await context.virsh('domid urgent')
    expect(await context.virsh('qemu-monitor-command urgent query-block-jobs')).toContain('"stream"')
    await killService()
    peer.faults.before = undefined
    expect(await wave.until('it is complete')).toMatchObject({ status: 'cut-over', problem: null })
    expect(await context.virsh('domid urgent')).toBe(boot)
    await context.act(vm.id, 'stop')
    await expectCutOver(context, peer, source)
    await context.act(vm.id, 'start')
    using serial = await guestConsole(context, vm)
    expect((await serial.command('read', /note=(.*)\r/))[1]).toBe('after the cutover')
    await context.act(vm.id, 'stop')
  })
}

onContainer({ title: 'a host whose imports from VMware are interrupted', name: 'wave-faults', stages: [faultsStage] })
