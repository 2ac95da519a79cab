import type { Core } from '../core/api/ports.ts'
import type { RunningVm } from '../vms/vm.port.ts'
import { allocationMeter } from './allocation-meter.ts'
import { type Batch, openBooks } from './books.ts'
import type { Reading } from './usage.rules.ts'

export const BOOKING_MS = 15 * 60_000

/** The meter of what the store knows, which any host can read. */
const ALLOCATED = 'allocated'

export type Meters = ReturnType<typeof createMeters>

/** Measures the running VMs of this host, and the storage, snapshots and addresses of the cluster. */
export function createMeters(
  { store, hostId }: Pick<Core, 'store' | 'hostId'>,
  running: () => RunningVm[],
  now = Date.now,
) {
  const books = openBooks(store)
  const startedAt = now()
  const open = new Map<string, Omit<Reading, 'to'>>()
  let closed: Reading[] = []

  /** Notes which VMs have started, stopped or changed. */
  const update = (beginOf = (_vm: RunningVm) => now()) => {
    const vms = new Map(running().map(vm => [vm.id, vm]))
    for (const [id, reading] of open) {
      const [vm, { projectId, held }] = [vms.get(id), reading]
      if (vm?.projectId === projectId && vm.cpus === held.cpu && vm.memoryMiB / 1024 === held.memory) continue
      closed.push({ ...reading, to: now() })
      open.delete(id)
    }
    for (const [id, vm] of vms) {
      if (!open.has(id))
        open.set(id, {
          projectId: vm.projectId,
          from: beginOf(vm),
          held: { cpu: vm.cpus, memory: vm.memoryMiB / 1024 },
        })
    }
  }

  const compute = (): Batch => {
    update()
    const until = now()
    return { meter: hostId, until, readings: [...closed, ...[...open.values()].map(each => ({ ...each, to: until }))] }
  }

  const allocation = allocationMeter(store, now)
  const allocated = async (): Promise<Batch> => {
    const bookedUntil = (await books.cursor(ALLOCATED))?.value.until
    return { meter: ALLOCATED, ...(await allocation(bookedUntil ?? startedAt)) }
  }

  return {
    update: () => update(),

    /** Notes what has been created, resized or deleted. */
    updateAllocated: async (): Promise<void> => void (await allocated()),

    /** Guests run on without the service. One whose record is newer than the last booking may have run on another host. */
    async resume(): Promise<void> {
      const { revision = 0 } = (await books.cursor(hostId)) ?? {}
      update(vm => (vm.revision < revision ? (vm.startedAt ?? now()) : now()))
    },

    /** After a failure, the readings are kept for the next call. */
    async bookCompute(): Promise<void> {
      const batch = compute()
      await books.book(batch)
      closed = closed.filter(({ to }) => to > batch.until)
    },

    /** Does nothing when another host has done it recently. */
    async bookAllocated(): Promise<void> {
      const last = (await books.cursor(ALLOCATED))?.value.until ?? 0
      if (Math.abs(now() - last) > 0.9 * BOOKING_MS) await books.book(await allocated())
    },

    /** Lacks only what the VMs of other hosts have used since their last booking. */
    accounts: async () => await books.read([compute(), await allocated()]),
  }
}
