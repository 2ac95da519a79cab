import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, describe, expect, it } from 'vitest'
import type { Replication } from '../../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { addGuest, createWave, expectCutOver, MIB, startMappedSource } from '../../containers/lab/waves.ts'
import { keepWriting, type VspherePeer } from '../../lib/vsphere/peer.ts'
import { HOST_NAME, type StageContext } from '../../system/context.ts'
import {
  countOn,
  countOnReplica,
  keepsCounting,
  runTask,
  startCountingGuest,
  stateOf,
} from '../../system/counting-guest.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { poolRequests } from '../../system/pool-requests.ts'

/** Makes the copy of a guest's first disk take minutes. */
const LATENCY_MS = 8_000

const volumeIdsOf = async (context: StageContext, name: string) =>
  (await context.vm(name)).config.disks.map(({ volumeId }) => volumeId)

async function expectIn(context: StageContext, name: string, pool: string): Promise<void> {
  const { id } = await poolRequests(context).pool(pool)
  for (const volumeId of await volumeIdsOf(context, name))
    expect((await context.api.get<Volume>(`/api/v1/volumes/${volumeId}`)).config.poolId).toBe(id)
}

/** What containers lack: volumes on real storage, and a QEMU under AppArmor. Both pools have to exist. */
export function replicaStage(context: StageContext, from: string, to: string): void {
  const name = `${from}-to-${to}`
  let id: string
  /** Returns why whole disks were read. */
  const cycle = async () => {
    await runTask(context, `/replications/${id}/actions/run`)
    return (await stateOf(context, id)).lastCycle?.reason
  }

  describe(`a writing guest that is replicated from the pool ${from} to the pool ${to}`, () => {
    it('is copied once, and then sends its changes', async () => {
      const vm = await startCountingGuest(context, name, { poolId: from, ticks: 18 })
      await keepsCounting(context, vm)
      const body = { name, vmId: vm.id, targetHost: HOST_NAME, targetPool: to, enabled: false }
      id = (await context.api.post<Replication>('/api/v1/replications', body)).id
      expect(await cycle()).toContain('first copy')
      const written = await keepsCounting(context, vm)
      expect(await cycle()).toBeNull()
      expect(await countOnReplica(context, id)).toBeGreaterThanOrEqual(written)
    })

    it('is tracked across a stop, and fails over with its last write', async () => {
      await keepsCounting(context, await context.vm(name))
      await context.act(name, 'stop')
      const last = await countOn(context, await volumeIdsOf(context, name))
      expect(await cycle()).toBeNull()
      await runTask(context, `/standby-vms/${id}/actions/fail-over`, { update: false, start: false, keepPoints: false })
      await expectIn(context, name, to)
      expect(await countOn(context, await volumeIdsOf(context, name))).toBe(last)
    })
  })
}

/** `startsAtOnce` is for pools of files. */
export function waveStage(context: StageContext, pool: string, { startsAtOnce = false } = {}): void {
  let peer: VspherePeer

  describe(`a wave into the pool ${pool}`, () => {
    afterAll(async () => await peer?.close())

    it('copies a running VM, and then its changes', async () => {
      peer = await startMappedSource(context, { datastores: { LocalDS_0: pool } })
      const source = await peer.addVm({ name: 'warm', disks: [8 * MIB], spec: { memoryMB: 128 } })
      source.disks[0]?.write(0, randomBytes(4 * MIB))
      using _writer = keepWriting(source)
      const wave = await createWave(context, source, { method: 'warm' })
      await wave.done('copy')
      await wave.ask('cut-over', { start: false })
      expect(await wave.until('it is cut over')).toMatchObject({ status: 'cut-over', problem: null, notes: [] })
      await expectIn(context, 'warm', pool)
      await expectCutOver(context, peer, source)
    })

    if (!startsAtOnce) return
    it('starts a VM at once, confined by AppArmor', async () => {
      const source = await addGuest(peer, 'urgent', 64)
      source.disks[1]?.write(0, randomBytes(8 * MIB))
      // Slow beyond the blocks that the guest boots from.
      const range = () => peer.requests.at(-1)?.headers.range?.match(/\d+/g)?.map(Number) ?? []
      const isSlow = ([start = 0, end = 0]: number[]) => start >= 64 * MIB && end - start > 2 * MIB
      peer.faults.before = () => isSlow(range()) && delay(LATENCY_MS)
      const wave = await createWave(context, source, { method: 'instant' })
      await wave.ask('cut-over')
      expect(await wave.until('it runs', ({ progress }) => progress)).toMatchObject({ status: 'streaming' })
      const vm = await context.vm('urgent')
      using serial = await guestConsole(context, vm)
      await serial.command('write after the cutover', /stored/)
      const profile = 'cat /proc/$(cat /run/libvirt/qemu/urgent.pid)/attr/current'
      expect(await context.run(profile)).toBe(`libvirt-${vm.id} (enforce)`)
      expect(await context.virsh('qemu-monitor-command urgent query-block-jobs')).toContain('"stream"')
      peer.faults.before = undefined
      expect(await wave.until('it is complete')).toMatchObject({ status: 'cut-over', problem: null })
      expect((await serial.command('read', /note=(.*)\r/))[1]).toBe('after the cutover')
      await context.act(vm.id, 'stop')
      await expectIn(context, 'urgent', pool)
      await expectCutOver(context, peer, source)
    })
  })
}
