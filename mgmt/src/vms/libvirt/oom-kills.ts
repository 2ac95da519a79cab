import { rm } from 'node:fs/promises'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { modifiedAt } from '../../system/files/files.ts'
import { mark } from '../../system/libvirt/libvirt-files.ts'
import { countOomKills } from '../../system/machine/oom-kills.ts'

/** The kernel counts a kill at once, but a large QEMU takes this long to exit. */
const EXIT_MS = 60_000

/**
 * Tells a QEMU that the kernel has killed for lack of memory from one that has crashed, which look the same to libvirt:
 * it has ended just after the kernel counted such a kill. Each kill explains only one end.
 */
export function oomKills(count = countOomKills, directory = '/run/limiquantix/oom-killed') {
  const runningSince = new Map<string, number>()
  let counted: number | undefined
  /** When the kills were noticed that no VM has been named for. */
  let kills: number[] = []

  /** Call it every few seconds while VMs run, so that earlier kills of other processes expire. */
  const sample = () => {
    const [now, total] = [performance.now(), count()]
    const fresh = Array<number>(Math.max(0, total - (counted ?? total))).fill(now)
    kills = [...kills.filter(at => now - at < EXIT_MS), ...fresh]
    counted = total
  }

  /** When the kernel killed a crashed VM. Call it with each power state that is read. A file outlasts the service. */
  async function killedAt(id: string, power: PowerState): Promise<number | undefined> {
    const [path, since] = [`${directory}/${id}`, runningSince.get(id)]
    if (power === 'off' || power === 'crashed') runningSince.delete(id)
    else if (since === undefined) {
      sample()
      runningSince.set(id, performance.now())
      await rm(path, { force: true })
    }
    if (power !== 'crashed') return undefined
    sample()
    const kill = kills.findIndex(at => since !== undefined && at > since)
    if (kill !== -1) {
      kills.splice(kill, 1)
      await mark(path)
    }
    return await modifiedAt(path)
  }

  return { sample, killedAt }
}
