import type { LostStorageParts } from '../../../cluster/failover/lost-storage/lost-storage.context.ts'
import type { ProtectionPort } from '../../../cluster/failover/protection.port.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { keyOf } from '../../../core/kinds/keys.ts'
import type { Condition, Store } from '../../../core/store/store.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { areConnected, world } from '../machines.ts'
import { Computer } from './computer.ts'
import { POOL_ID, poolOf } from './pools.ts'
import type { Copy } from './store.ts'

/** All that is stored of a simulated VM. */
export interface VmRecord {
  hostId: string
  /** Its host has to start it. */
  isArriving: boolean
}

const LOOK_MS = 1_000
/** A VM without disks or networks that would tie it to its host. */

/** The hosts that `computer` would choose from. */
const targetsFor = (computer: Computer, vmId: string, fromId: string | undefined) =>
  world.machines
    .filter(each => each instanceof Computer)
    .filter(each => each.id !== fromId && each.service !== undefined && areConnected(computer, each))
    .filter(each => !each.isWitness && !each.lostPools.has(poolOf(vmId)))

/** Gives a VM to a host whose service runs, on the conditions that the product uses. */
export async function reassign(
  { computer, store }: { computer: Computer; store: Store },
  vmId: string,
  failedId: string,
  fence: Condition,
): Promise<string | undefined> {
  const entry = await store.get(keyOf(vmKind, vmId))
  if (entry === undefined || (entry.value as VmRecord).hostId !== failedId) return undefined
  const target = world.random.pick(targetsFor(computer, vmId, failedId))
  if (target === undefined) throw new ApiError('illegal_state', 'No host can run it.')
  const value: VmRecord = { hostId: target.id, isArriving: true }
  const { key, revision } = entry
  const { ok } = await store.commit([{ op: 'put', key, value }], [{ key, revision }, fence])
  if (!ok) throw new ApiError('etag_mismatch', 'It was changed in the meantime.')
  return target.name
}

/** What high availability uses of the VMs of a host. */
export function simulatedVms(parts: {
  computer: Computer
  store: Store
  copy: Copy
  vmIds: readonly string[]
  protection(): Pick<ProtectionPort, 'whyNotHere'>
  /** Makes the disk of a VM usable. */
  connect(vmId: string): Promise<void>
  /** Whether the lease of the host, in its copy, covers a VM. */
  isLeased(vmId: string): Promise<boolean>
}): ReturnType<LostStorageParts['vms']> {
  const { computer, store, copy, vmIds } = parts
  const keys = new Map(vmIds.map(id => [id, keyOf(vmKind, id)]))
  const entryOf = (vmId: string) => copy.entries.get(keys.get(vmId) ?? '')
  const recordOf = (vmId: string) => entryOf(vmId)?.value as VmRecord | undefined
  const on = (hostId: string) => vmIds.filter(id => recordOf(id)?.hostId === hostId)
  const arriving = () => on(computer.id).filter(id => recordOf(id)?.isArriving)

  const refuseElsewhere = async (vmId: string) => {
    const reason = await parts.protection().whyNotHere(vmId)
    if (reason !== undefined) throw new ApiError('unavailable', reason)
  }
  const start = async (vmId: string) => {
    if (computer.processOf(vmId) !== undefined) return
    await refuseElsewhere(vmId)
    if (computer.lostPools.has(poolOf(vmId))) throw new ApiError('unavailable', 'Its pool is offline.')
    await parts.connect(vmId)
    const key = poolOf(vmId) === POOL_ID ? computer.clients.get(vmId) : 'unfenced'
    await refuseElsewhere(vmId)
    const { random } = world
    // libvirt completes a start also when the service ends.
    computer.after(500 + random.below(computer.hasSlowStarts && random.oneIn(10) ? 12_000 : 2_000), () =>
      computer.startVm(vmId, key),
    )
    const end = performance.now() + 15_000
    while (computer.processOf(vmId) === undefined) {
      if (performance.now() > end) throw new ApiError('unavailable', 'It was killed while it started.')
      await new Promise(resolve => setTimeout(resolve, 250))
    }
  }

  const busy = new Set<string>()
  const receive = async (vmId: string) => {
    const entry = entryOf(vmId)
    await start(vmId)
    // Until then it is not protected, and staying off after a failure would be no error.
    if (entry === undefined || !arriving().includes(vmId) || !(await parts.isLeased(vmId))) return
    const { key, revision } = entry
    const value: VmRecord = { hostId: computer.id, isArriving: false }
    await store.commit([{ op: 'put', key, value }], [{ key, revision }])
  }
  setInterval(() => {
    const isOff = (id: string) => computer.processOf(id) === undefined
    const wanted = on(computer.id).filter(id => recordOf(id)?.isArriving || (computer.hasImpatientUser && isOff(id)))
    for (const id of wanted.filter(id => !busy.has(id))) {
      busy.add(id)
      receive(id)
        .catch(() => {})
        .finally(() => busy.delete(id))
    }
  }, LOOK_MS)

  return {
    ownVms: () =>
      on(computer.id).map(id => ({
        id,
        isOn: computer.processOf(id) !== undefined,
        isRestarting: false,
        whyUnprotected: async () => null,
      })),
    arriving: async () => arriving(),
    stillOn: (hostId, ids) => on(hostId).flatMap(id => (ids.includes(id) ? [{ id, name: id }] : [])),
    end: async vmId => computer.endVm(vmId),
    async resume(ids) {
      const own = on(computer.id)
      for (const id of ids) if (!own.includes(id)) computer.endVm(id)
      await Promise.all(ids.filter(id => own.includes(id)).map(start))
    },
    isIdle: vmId => computer.processOf(vmId) === undefined && !busy.has(vmId),
    completedWrites: async (_, poolId) => computer.stalledAt.get(poolId) ?? performance.now(),
    evacuate: () => Promise.reject(new Error('live migration is not simulated')),
    previewTakeOver: async ids =>
      ids.map(id => ({
        id,
        name: id,
        targetId: targetsFor(computer, id, recordOf(id)?.hostId)[0]?.id ?? null,
        reason: null,
      })),
    takeOver: (vmId, failed, fence) => reassign(parts, vmId, failed.id, fence),
  }
}
