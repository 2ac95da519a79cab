import { ApiError } from '../../core/api/errors.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

type Context = VmBasics & Pick<VmContext, 'own' | 'follow' | 'whyNotHere' | 'reconcile'>

const CHECK_MS = 10_000

/** Storage that can be read may still fail a write. The guest is then not resumed after every check. */
const RESUME_AGAIN_MS = 60_000

/**
 * VMs that an I/O error has paused resume automatically when their pools have space or respond again. QEMU repeats the
 * failed requests, so no write is lost.
 */
export function resumeWhenWritable(context: Context): void {
  const { core, observer, driver, tools } = context
  const notBefore = new Map<string, number>()

  const canWrite = async ({ config }: StoredVm, pausedFor: 'space' | 'storage') => {
    const check = async (volumeId: string) =>
      pausedFor === 'space'
        ? await tools.storage.layers.ensureWritable(volumeId)
        : await driver.isReadable((await tools.storage.volumeForVm(volumeId)).path)
    try {
      for (const { volumeId } of remainingDisks(config)) if (!(await check(volumeId))) return false
      return true
    } catch (error) {
      if (error instanceof ApiError && error.code === 'unavailable') return false
      throw error
    }
  }

  const worker = core.workers.addKeyed('paused-vms', {
    title: 'Resuming VMs that an I/O error has paused',
    pauseMs: CHECK_MS,
    mayHang: true,
    async run(id, { signal, again }) {
      const vm = context.own(id)
      const pausedFor = observer.get(id)?.pausedFor
      if (vm === undefined || pausedFor === undefined) return
      again(CHECK_MS)
      if (pausedFor === 'storage' && performance.now() < (notBefore.get(id) ?? 0)) return
      // Storage and cluster often fail together, and another host may be running the VM by now.
      if ((await context.whyNotHere(id)) !== undefined || !(await canWrite(vm, pausedFor))) return
      const resume = async () => {
        if ((await observer.refresh(id))?.pausedFor !== pausedFor) return
        // Again: the checks may have taken long.
        if ((await context.whyNotHere(id)) !== undefined) return
        if (pausedFor === 'storage') notBefore.set(id, performance.now() + RESUME_AGAIN_MS)
        await driver.act(id, 'resume')
        await observer.refresh(id)
        core.log.info({ vm: vm.name, pausedFor }, 'the VM was resumed: it can write to its disks again')
      }
      // A backup locks the VM for long, and is not disturbed by this.
      if (core.tasks.holder(id)?.kind === 'vm.backup') await resume()
      else if (!core.tasks.isLocked(id)) await context.reconcile(id, 'it is being resumed', signal, resume)
    },
  })
  context.follow(id => observer.get(id)?.pausedFor && worker.wake(id))
}
