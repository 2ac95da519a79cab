import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core } from '../../core/api/ports.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { asStored, createResourceService } from '../../core/kinds/resource.service.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { burstProblem } from '../../vms/hardware/hardware.rules.ts'
import type { Inventory } from '../inventory.ts'
import { networkUsers } from './network-users.ts'

export type ProjectService = ReturnType<typeof createProjectService>

export const createProjectService = (core: Core, inventory: Inventory) =>
  createResourceService(core, projectKind, {
    limit: { max: 1_000, advice: 'Delete unused ones.' },
    view: asStored,
    async check({ id, config }, before) {
      const problem = burstProblem(config.diskLimits ?? {})
      if (problem !== undefined) throw invalidField('diskLimits', problem)
      if (config.reachableSubnets !== undefined) core.level.require(5, 'Setting the reachable subnets of a project')
      // A network stays shared while the project uses it: its VMs would remain connected.
      for (const networkId of new Set(before?.config.networkIds).difference(new Set(config.networkIds))) {
        const network = await inventory.read(networkId)
        if (network === undefined || network.projectId === id) continue
        const user = (await networkUsers(core.store)).find(
          ({ vm, networkIds }) => projectIdOf(vm) === id && networkIds.has(networkId),
        )
        if (user !== undefined)
          throw new ApiError(
            'in_use',
            `"${user.vm.name}" or one of its snapshots uses the network "${network.name}". Change that first.`,
          )
      }
      return undefined
    },
  })
