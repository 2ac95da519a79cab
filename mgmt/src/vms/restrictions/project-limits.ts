import { isDeepStrictEqual } from 'node:util'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { lowestDiskLimits } from '../../model/hardware/lowest-limits.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import type { VmContext } from '../vm.context.ts'

/** Applies the disk limits of projects to the VMs that were defined before the limits changed, or were transferred. */
export function applyProjectLimits(
  context: Pick<VmContext, 'core' | 'records' | 'observer' | 'driver' | 'tools' | 'own' | 'reconcile'>,
): void {
  const { core, records, observer, driver } = context
  const projects = readKind(core.store, projectKind)

  const outdatedVm = async (id: string) => {
    const vm = context.own(id)
    if (vm?.projectId === undefined) return undefined
    const ofProject = (await projects.get(vm.projectId))?.config.diskLimits
    const observed = observer.get(id)
    if (ofProject === undefined || observed === undefined) return undefined
    const isOutdated = [...observed.hardware.disks, ...(observed.live?.disks ?? [])].some(({ id: diskId, limits }) => {
      const disk = vm.config.disks.find(each => each.id === diskId && each.removal === undefined)
      return disk && !isDeepStrictEqual(lowestDiskLimits(limits), lowestDiskLimits(disk.limits, ofProject))
    })
    return isOutdated ? vm : undefined
  }

  const apply = core.workers.addKeyed('project-disk-limits', {
    title: 'Applying the disk limits of projects',
    async run(id, { signal }) {
      await context.reconcile(id, 'its disk limits are being updated', signal, async () => {
        const vm = await outdatedVm(id)
        if (vm === undefined) return
        const spec = await context.tools.specOf(vm)
        await driver.define(spec)
        const [refusal] = observer.get(id)?.live ? await driver.adjust(spec) : []
        await observer.refresh(id)
        if (await outdatedVm(id)) throw new Error(`the disk limits of ${vm.name} have not changed`, { cause: refusal })
      })
    },
  })

  core.workers.add('project-limits', {
    title: "Comparing the disk limits of VMs with their projects'",
    on: ['projects', 'vms'],
    atOnce: true,
    pauseMs: 1_000,
    async run() {
      if ((await projects.list()).every(({ config }) => config.diskLimits === undefined)) return
      for (const { id } of records.all()) if (await outdatedVm(id)) apply.wake(id)
    },
  })
}
