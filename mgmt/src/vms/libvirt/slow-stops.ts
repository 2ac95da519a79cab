import { rm } from 'node:fs/promises'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { modifiedAt } from '../../system/files/files.ts'
import { isEnding, mark, startedAt } from '../../system/libvirt/libvirt-files.ts'
import { isStillEnding, isTimedOut } from '../../system/libvirt/virsh-error.ts'

/** libvirt asks QEMU to end, and kills it 10 s later. One that still works after this long was never reached by the stop. */
const KILLED_WITHIN_MS = 120_000

/**
 * libvirt waits 40 s for a QEMU that it has killed. One that ends later, because it waits for its storage or frees much
 * memory, counts as crashed there, and high availability would start it again. A file outlasts the service.
 */
export function slowStops(directory = '/run/limiquantix/stopped', qemu = { startedAt, isEnding }) {
  const forget = (id: string) => rm(`${directory}/${id}`, { force: true })

  return {
    /** Runs `stop`, and remembers it unless libvirt has seen it end, or has refused it. */
    async noting(id: string, stop: () => Promise<'ended' | 'ended-late'>): Promise<void> {
      // A full file system must not keep a VM from being stopped.
      await mark(`${directory}/${id}`).catch(() => {})
      const outcome = await stop().catch(async error => {
        if (!isTimedOut(error) && !isStillEnding(error)) await forget(id)
        throw error
      })
      if (outcome === 'ended') await forget(id)
    },

    /** Whether a crash is the end of such a stop. Call it with each power state that is read. */
    async wasStopped({ id, name }: { id: string; name: string }, power: PowerState): Promise<boolean> {
      const stoppedAt = power === 'off' ? undefined : await modifiedAt(`${directory}/${id}`)
      if (stoppedAt === undefined) return false
      if (power === 'crashed') return true
      const isRestarted = ((await qemu.startedAt(name)) ?? 0) > stoppedAt
      const wasMissed = Date.now() - stoppedAt > KILLED_WITHIN_MS && !(await qemu.isEnding(name))
      if (isRestarted || wasMissed) await forget(id)
      return false
    },
  }
}
