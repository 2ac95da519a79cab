import { remainingDisks } from '../lifecycle/vm.spec.ts'
import type { VmContext } from '../vm.context.ts'
import type { ObservedVm } from '../vm.driver.ts'
import type { StoredVm } from '../vm.store.ts'

const LOOK_MS = 10_000

/** Storage that can be read may still fail a write. The guest is then not resumed in every round. */
const RESUME_AGAIN_MS = 60_000

/**
 * VMs that an I/O error has paused resume automatically when their pools have space or respond again. QEMU repeats the
 * failed requests, so no write is lost.
 */
export function createSpaceWatch(context: VmContext, now = () => performance.now()) {
  const { core, records, observer, driver, tools } = context
  const notBefore = new Map<string, number>()
  let timer: NodeJS.Timeout | undefined
  let looking = Promise.resolve()

  const hasSpace = async ({ config }: StoredVm) => {
    for (const { volumeId } of remainingDisks(config)) {
      if (!(await tools.storage.layers.ensureWritable(volumeId))) return false
    }
    return true
  }
  const responds = async ({ config }: StoredVm) => {
    for (const { volumeId } of remainingDisks(config)) {
      if (!(await driver.isReadable((await tools.storage.volumeForVm(volumeId)).path))) return false
    }
    return true
  }
  const canWrite = async (vm: StoredVm, pausedFor: ObservedVm['pausedFor']) => {
    if (pausedFor === 'space') return await hasSpace(vm)
    return now() >= (notBefore.get(vm.id) ?? 0) && (await responds(vm))
  }
  const look = async () => {
    for (const [id, time] of notBefore) if (time <= now()) notBefore.delete(id)
    for (const vm of [...records.all()].filter(core.owns)) {
      const pausedFor = observer.get(vm.id)?.pausedFor
      if (pausedFor === undefined) continue
      try {
        // Storage and cluster often fail together, and another host may be running the VM by now.
        if ((await context.whyNotHere(vm.id)) !== undefined || !(await canWrite(vm, pausedFor))) continue
        const resume = async () => {
          if ((await observer.refresh(vm.id))?.pausedFor !== pausedFor) return
          // Again: the checks may have taken long.
          if ((await context.whyNotHere(vm.id)) !== undefined) return
          if (pausedFor === 'storage') notBefore.set(vm.id, now() + RESUME_AGAIN_MS)
          await driver.act(vm.id, 'resume')
          await observer.refresh(vm.id)
          core.log.info({ vm: vm.name, pausedFor }, 'the VM was resumed: it can write to its disks again')
        }
        // A backup locks it for long, and does not mind.
        await (core.tasks.holder(vm.id)?.kind === 'vm.backup'
          ? resume()
          : context.edit(vm.id, 'it is being resumed', resume))
      } catch (error) {
        // A task uses it, or its pool is offline: the next check tries again.
        core.log.debug({ err: error, vm: vm.name }, 'a VM that an I/O error has paused still waits')
      }
    }
  }

  return {
    look,
    start() {
      timer = setInterval(() => {
        looking = looking.then(look)
      }, LOOK_MS).unref()
    },
    async close() {
      clearInterval(timer)
      await looking
    },
  }
}
