import type { PlacementPort } from '../../cluster/placement/placement.port.ts'
import { reservationRecord } from '../../cluster/placement/reservation.kind.ts'
import { isValid } from '../../cluster/placement/reservation.rules.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import {
  type Charge,
  charged,
  chargeOf,
  judgeChange,
  judgeShortage,
  type MemoryVerdict,
  promisedMiB,
} from '../../host/memory/budget.rules.ts'
import type { MemoryPort } from '../../host/memory/memory.port.ts'
import type { KilledVm } from '../../host/memory/memory.schema.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { largerOf } from '../../model/resource-pools/held-size.rules.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import type { PlannedVm } from '../power/start.rules.ts'
import type { VmDriver } from '../vm.driver.ts'
import type { VmObserver } from '../vm.observer.ts'
import type { MemoryUsagePort } from '../vm.port.ts'
import type { VmRecords } from '../vm.store.ts'

const KILLS_SHOWN_MS = 24 * 3_600_000

/** The memory budget on the host itself, which also knows the VMs that are about to take memory. */
export interface MemoryClaims extends MemoryUsagePort {
  /** What running `vm` with its config, after `earlier`, would do to the budget of its host. */
  judge(vm: PlannedVm, earlier?: readonly PlannedVm[]): Promise<MemoryVerdict | undefined>
  /** Throws `illegal_state`, with `details.exceedsMemoryLimit`, for what the limit forbids. */
  check(vm: PlannedVm): Promise<void>
  /**
   * Counts a VM as running with its config until the returned function is called. `check` throws to refuse. It runs for
   * one claim at a time, so that each counts those before it.
   */
  claim(vm: PlannedVm, options: { check?: (() => Promise<void>) | undefined; isTest?: boolean }): Promise<() => void>
  /** What test VMs have been promised. The host reports it as free until their guests touch it. */
  unusedByTestsMiB(): number
  /** Call it whenever the hypervisor reports a change of a VM. */
  noteKill(id: string): void
}

export const overMemoryLimit = ({ message }: MemoryVerdict): ApiError =>
  new ApiError('illegal_state', message, { details: { exceedsMemoryLimit: true } })

export function createMemoryClaims(
  { core, records, observer, driver }: { core: Core; records: VmRecords; observer: VmObserver; driver: VmDriver },
  ports: { memory: MemoryPort; storage: StoragePort; hosts: HostPort; placement: PlacementPort },
  residentMiB: (id: string) => number | undefined,
): MemoryClaims {
  const claims = new Set<{ vm: PlannedVm; isTest: boolean }>()
  const kills = new Map<string, KilledVm & { hostId: string }>()
  const inTurn = inTurns()

  /** By config. Each start adds up the charges of all VMs of its host. */
  const known = new WeakMap<object, { live: unknown; sizes: number[]; charge: Charge }>()
  const chargeFor = ({ id = '', config }: PlannedVm): Charge => {
    const live = observer.get(id)?.live
    const sizes = config.disks.map(({ volumeId }) => ports.storage.describeVolume(volumeId)?.sizeBytes ?? 0)
    const last = known.get(config)
    if (live && last?.live === live && sizes.every((size, at) => size === last.sizes[at])) return last.charge
    const disks = sizes.map(size => ({ sizeGiB: Math.ceil(size / 1024 ** 3) }))
    const charge = chargeOf({ ...config, ...largerOf(config, live), disks })
    known.set(config, { live, sizes, charge })
    return charge
  }

  /** Each VM counts once, with the last config that it is listed with. */
  const chargesOn = (hostId: string, more: readonly PlannedVm[] = []): Charge[] => {
    const planned = new Map(more.filter(vm => vm.hostId === hostId).map((vm, at) => [vm.id ?? at, vm]))
    const charges = [...planned.values()].map(chargeFor)
    for (const { id, live } of observer.all()) {
      const vm = live && !planned.has(id) ? records.find(id) : undefined
      if (vm?.hostId === hostId) charges.push(chargeFor(vm))
    }
    return charges
  }

  /** By host, for its view, which many requests and checks read. */
  const shown = new Map<string, { version: number; charges: Charge[] }>()
  const forgetShown = () => shown.clear()
  // The cache of a disk grows with its volume.
  core.events.subscribe(
    undefined,
    event => event.type === 'resource' && event.kind === 'volumes' && forgetShown(),
    forgetShown,
  )
  const shownOn = (hostId: string): Charge[] => {
    const [version, last] = [records.version() + observer.version(), shown.get(hostId)]
    const charges = last?.version === version ? last.charges : chargesOn(hostId)
    shown.set(hostId, { version, charges })
    return charges
  }

  /** The VMs that other hosts are migrating to this one. */
  const arrivingOn = async (hostId: string): Promise<PlannedVm[]> => {
    const all = await openRecords(core.store, reservationRecord).listReadable()
    const reserved = all.map(({ value }) => value).filter(({ targetId, isOn }) => isOn && targetId === hostId)
    const hosts = reserved.length === 0 ? [] : await ports.placement.hostStatuses()
    const vms = reserved.flatMap(each => (isValid(each, hosts) ? (records.find(each.vmId) ?? []) : []))
    return vms.map(vm => ({ ...vm, hostId }))
  }

  const judge: MemoryClaims['judge'] = async (vm, earlier = []) => {
    const { hostId } = vm
    const others = [...(await arrivingOn(hostId)), ...[...claims].map(claim => claim.vm), ...earlier]
    const empty = ports.memory.emptyAccount(hostId)
    const before = charged(empty, chargesOn(hostId, others))
    const after = charged(empty, chargesOn(hostId, [...others, vm]))
    const name = ports.hosts.hostName(hostId)
    const verdict = judgeChange(name, before, after)
    if (verdict !== undefined || promisedMiB(after) <= promisedMiB(before)) return verdict
    return judgeShortage(name, after, (await driver.hostMemory()).availableMiB)
  }

  return {
    judge,
    async check(vm) {
      const verdict = await judge(vm)
      if (verdict?.isRefused) throw overMemoryLimit(verdict)
    },
    async claim(vm, { check, isTest = false }) {
      const claim = { vm, isTest }
      // A start that cannot be refused, such as a failover, waits for nothing.
      if (check === undefined) claims.add(claim)
      else await inTurn(() => check().then(() => claims.add(claim)))
      return () => void claims.delete(claim)
    },
    unusedByTestsMiB: () =>
      [...claims]
        .filter(({ isTest }) => isTest)
        .reduce((sum, { vm }) => sum + Math.max(0, vm.config.memoryMiB - (residentMiB(vm.id ?? '') ?? 0)), 0),

    chargesOn: shownOn,
    noteKill(vmId) {
      const [vm, at] = [records.find(vmId), observer.get(vmId)?.oomKilledAt]
      if (vm && at) kills.set(vmId, { vmId, name: vm.name, hostId: vm.hostId, at: new Date(at).toISOString() })
    },
    killedOn(id) {
      for (const { vmId, at } of kills.values()) if (Date.now() - Date.parse(at) > KILLS_SHOWN_MS) kills.delete(vmId)
      return [...kills.values()].flatMap(({ hostId, ...kill }) => (hostId === id ? kill : []))
    },
  }
}
