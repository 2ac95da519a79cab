import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { type StageContext, TASK_MS } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { quantile } from './load.ts'

const SNAPSHOTS = 5

/**
 * The guest writes to its disk all the time, and records the longest time between two writes, in hundredths of a
 * second.
 */
const WATCH = [
  'm=0; read a b </proc/uptime',
  'while [ ! -e /tmp/end ]; do dd if=/dev/zero of=/dev/vda bs=512 count=1 conv=fsync 2>/dev/null; read n b </proc/uptime',
  `d=$((\${n%.*}\${n#*.}-\${a%.*}\${a#*.})); [ $d -gt $m ] && m=$d; a=$n`,
  'done; echo $m >/tmp/longest',
].join('; ')
const END = 'while [ ! -s /tmp/longest ]; do sleep 1; done; echo longest=$(cat /tmp/longest); rm /tmp/end /tmp/longest'

export interface PauseResult {
  /** Sorted milliseconds: the longest time between two writes during each snapshot, and during as long a time without. */
  during: number[]
  without: number[]
}

/** How long a snapshot of its disk delays a running guest, by its own clock. */
export async function measurePause(context: StageContext): Promise<PauseResult> {
  const image = await uploadImage(context.api, { name: 'guest-iso', kind: 'iso', path: GUESTS.iso })
  const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const }]
  const vm: Vm = await context.createVm({
    name: 'bench-pause',
    memoryMiB: 128,
    cdromImageId: image.id,
    disks,
    start: true,
  })
  using serial = await guestConsole(context, vm)
  const longestDuring = async (work: () => Promise<unknown>) => {
    await serial.command(`sh (${WATCH}) & echo watching`, /\nwatching/, TASK_MS)
    await work()
    const [, longest] = await serial.command(`sh touch /tmp/end; ${END}`, /\nlongest=(\d+)\s/, TASK_MS)
    return Number(longest) * 10
  }
  const result: PauseResult = { during: [], without: [] }
  for (let number = 1; number <= SNAPSHOTS; number++) {
    let tookMs = 0
    const take = async () => {
      const begin = performance.now()
      const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/snapshots`, {
        name: `number ${number}`,
      })
      await taskDone(context.api, accepted, TASK_MS)
      tookMs = performance.now() - begin
    }
    result.during.push(await longestDuring(take))
    // The comparison is with idle time.
    result.without.push(await longestDuring(() => new Promise(resolve => setTimeout(resolve, tookMs))))
  }
  await context.act(vm.id, 'stop')
  await context.deleteVm(vm.id)
  for (const times of [result.during, result.without]) times.sort((a, b) => a - b)
  return result
}

export const median = (sorted: readonly number[]): number => quantile(sorted, 0.5)
