import type { VmContext } from './vm.context.ts'
import type { ObservedVm } from './vm.driver.ts'
import { remainingDisks } from './vm.spec.ts'
import type { StoredVm } from './vm.store.ts'

const LOOK_MS = 10_000

/** Of all pauses, the hypervisor reports only this one as a problem. */
const ranOutOfSpace = (vm: ObservedVm | undefined): boolean => vm?.power === 'paused' && vm.problem !== null

/** VMs that paused because a pool was full continue automatically as soon as it has space again: no write was lost. */
export function createSpaceWatch(context: VmContext) {
  const { core, records, observer, driver, tools } = context
  let timer: NodeJS.Timeout | undefined
  let looking = Promise.resolve()

  const hasRoom = async ({ config }: StoredVm) => {
    for (const { volumeId } of remainingDisks(config)) {
      if (!(await tools.storage.layers.makeRoomToWrite(volumeId))) return false
    }
    return true
  }
  const look = async () => {
    for (const vm of [...records.all()].filter(core.owns)) {
      if (!ranOutOfSpace(observer.get(vm.id)) || context.moving.has(vm.id)) continue
      try {
        if (!(await hasRoom(vm))) continue
        await context.exclusively(vm.id, async () => {
          if (!ranOutOfSpace(await observer.refresh(vm.id))) return
          await driver.act(vm.id, 'resume')
          await observer.refresh(vm.id)
          core.log.info({ vm: vm.name }, 'the VM continues: its pools have room again')
        })
      } catch (error) {
        // A task uses it, or its pool is offline: the next check tries again.
        core.log.debug({ err: error, vm: vm.name }, 'a VM that ran out of space still waits')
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
