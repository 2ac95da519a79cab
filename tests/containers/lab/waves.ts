import { hash } from 'node:crypto'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { ImportWave, WaveVm } from '../../../mgmt/src/vmware/waves/wave.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { type PeerVm, startVspherePeer, type VspherePeer } from '../../lib/vsphere/peer.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../../system/context.ts'
import { fileOf } from '../../system/counting-guest.ts'

export const MIB = 1024 ** 2
const NOTE_OFFSET = 512 * MIB
const WAVE_MS = 600_000

export const addressOf = (number: number) => `10.0.2.${number}`
export const macOf = (number: number) => `00:50:56:00:00:${number}`

/** Starts the simulator, and adds it to the host as the source `vc` with the proposed mapping. */
export async function startMappedSource({ api }: StageContext, choices = {}): Promise<VspherePeer> {
  const peer = await startVspherePeer({ host: '10.0.2.2' })
  // A mapping only has the networks and datastores that a VM uses.
  await peer.addVm({ name: 'mapped', disks: [MIB] })
  await api.post('/api/v1/vmware-sources', { name: 'vc', ...peer.config })
  await taskDone(api, await api.post<{ taskId: string }>('/api/v1/vmware-sources/vc/mapping/actions/apply', choices))
  return peer
}

/** A running Linux VM in VMware, with a static address that ends in `number`, and a second disk. */
export async function addGuest(peer: VspherePeer, name: string, number: number, dataBytes = 8 * MIB): Promise<PeerVm> {
  const directory = mkdtempSync(join(tmpdir(), 'lqx-guest-'))
  const image = join(directory, 'disk.raw')
  copyFileSync(GUESTS.iso, image)
  truncateSync(image, NOTE_OFFSET + MIB)
  const cidr = `${addressOf(number)}/24`
  const vm = await peer
    .addVm({ name, disks: [image, dataBytes], mac: macOf(number), addresses: [cidr], spec: { memoryMB: 128 } })
    .finally(() => rmSync(directory, { recursive: true }))
  vm.disks[0]?.write(NOTE_OFFSET, Buffer.from(`ens192 ${cidr}`))
  return vm
}

/** A wave of the source `vc` with one VM, whose name it has. */
export async function createWave({ api }: StageContext, { name, ref }: PeerVm, settings: object) {
  await api.post('/api/v1/import-waves', { name, vmwareSourceId: 'vc', vms: [ref], ...settings })
  const path = `/api/v1/import-waves/${name}`
  const ask = (verb: string, body: object = {}) => api.post<{ taskId: string }>(`${path}/actions/${verb}`, body)
  return {
    ask,
    done: async (verb: string, body?: object) => await taskDone(api, await ask(verb, body), WAVE_MS),
    /** Also ends when the VM has nothing left to do, so that a failure shows at once. */
    until: (what: string, holds: (vm: WaveVm) => unknown = () => false) =>
      until(what, async () => (await api.get<ImportWave>(path)).state.vms.find(vm => vm.action === null || holds(vm)), {
        deadlineMs: WAVE_MS,
      }),
  }
}

/** The last disk equals its source when qemu-img reads it, and the source is off, without snapshots and leases. */
export async function expectCutOver(context: StageContext, peer: VspherePeer, source: PeerVm): Promise<void> {
  const { volumeId } = (await context.vm(source.name)).config.disks.at(-1) ?? {}
  const digest = await context.run(`qemu-img convert -U ${await fileOf(context, volumeId)} /tmp/raw && md5sum /tmp/raw`)
  expect(digest).toContain(hash('md5', readFileSync(source.disks.at(-1)?.file ?? '')))
  expect([source.power, source.startsConnected, source.snapshots.size, peer.leases()]).toEqual(['off', false, 0, []])
}
