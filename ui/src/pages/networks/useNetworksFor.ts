import { useQuery } from '@tanstack/react-query'
import type { Network, Vm } from '../../../../mgmt/api-types.ts'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { isAvailableIn } from '../../../../mgmt/src/model/projects/sharing.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'

/** The networks that an adapter of this VM can have: those of its host and its project, and those that it has now. */
export function useNetworksFor(vm: Vm): Network[] {
  const project = useProjects().find(({ id }) => id === projectIdOf(vm))
  const isUsable = (network: Network) =>
    (network.state.hostId ?? vm.state.hostId) === vm.state.hostId && (!project || isAvailableIn(project, network))
  const networks = useQuery(queries.allNetworks()).data ?? []
  return networks.filter(each => isUsable(each) || vm.config.nics.some(({ networkId }) => networkId === each.id))
}
