import type { Batch, IncomingVm, PlacementPort } from '../../cluster/placement/placement.port.ts'
import type { Obstacle } from '../../core/api/obstacle.schema.ts'
import type { StoragePort } from '../../storage/storage.port.ts'
import { chainIn } from '../snapshots/snapshot.context.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { whySnapshotsStay } from './disks/local-disks.ts'
import {
  runningCpuOf,
  snapshotFilesOf,
  toMove,
  volumesOf,
  whyNotMigratable,
  whyNotWhileRunning,
} from './migration.rules.ts'
import type { VmMoveOptions } from './migration.schema.ts'

type Context = Pick<VmContext, 'records' | 'observer' | 'tools' | 'powerOf'>

const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}`

/** The options for migrating a VM, for the dialog. */
export async function moveOptions(
  { tools, records, observer, powerOf }: Context,
  vm: StoredVm,
  parts: {
    placement: Pick<PlacementPort, 'otherHosts'>
    snapshots: readonly StoredSnapshot[]
    inFlight: readonly IncomingVm[]
    batch?: Batch | undefined
    pools: Pick<StoragePort, 'layers'>
    obstacles: Obstacle[]
  },
): Promise<VmMoveOptions> {
  const { snapshots, obstacles } = parts
  const observed = powerOf(vm) === 'running' ? observer.get(vm.id) : undefined
  const running = observed?.live ? runningCpuOf(observed.live) : undefined
  const { bound, bestId, copied, ...choices } = await parts.placement.otherHosts(
    { ...toMove(vm, snapshots), running },
    parts.inFlight,
    parts.batch,
  )
  const own =
    whyNotMigratable(vm, snapshots, volumesOf(vm, snapshots).flatMap(records.usersOf)) ??
    (await whySnapshotsStay(parts.pools, snapshots, copied))
  const whyOnlyOff = observed && whyNotWhileRunning(observed)
  const copies = copied.map(async volumeId => {
    const { storage } = tools
    const { name, path } = await storage.volumeForVm(volumeId)
    const tops = [path, ...snapshotFilesOf(snapshots, volumeId).map(file => file.path)]
    const layers = await storage.layers.list(volumeId, { paths: tops })
    const needed = new Set(tops.flatMap(top => chainIn(layers, top)))
    const usedBytes = layers.reduce((sum, each) => sum + (needed.has(each.path) ? each.allocatedBytes : 0), 0)
    return { volumeId, name, sizeBytes: (await storage.layers.space(volumeId)).sizeBytes, usedBytes }
  })
  return {
    ...choices,
    problem: own === undefined ? bound : sentence(own),
    liveProblem: !whyOnlyOff ? null : `${sentence(whyOnlyOff)}.`,
    ...(obstacles.length > 0 && { obstacles }),
    bestHostId: bestId,
    copies: await Promise.all(copies),
  }
}
