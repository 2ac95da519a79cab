import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { type Command, commandsFor } from '../actions/commands.ts'
import { HOST_ACTIONS } from '../actions/host-actions.ts'
import { POOL_ACTIONS } from '../actions/pool-actions.ts'
import { useActions } from '../actions/useActions.ts'
import { VM_ACTIONS } from '../actions/vm-actions.ts'
import { VOLUME_ACTIONS } from '../actions/volume-actions.ts'
import { queries } from '../api/queries.ts'
import { useComputeHosts } from '../api/useComputeHosts.ts'

/** The actions that the text of the palette may mean, the best matches first. */
export function useCommands(query: string, limit: number): Command[] {
  const { inventory } = useActions()
  const vms = useQuery(queries.vms()).data
  const pools = useQuery(queries.pools()).data
  const hosts = useQuery(queries.hosts()).data
  const volumes = useQuery(queries.volumes()).data
  const computeHosts = useComputeHosts()
  return useMemo(() => {
    const context = { inventory, limit, targets: { hosts: computeHosts ?? [], pools: pools ?? [] } }
    const all = [
      ...commandsFor(query, VM_ACTIONS, vms ?? [], context),
      ...commandsFor(query, HOST_ACTIONS, hosts ?? [], context),
      ...commandsFor(query, POOL_ACTIONS, pools ?? [], context),
      ...commandsFor(query, VOLUME_ACTIONS, volumes ?? [], context),
    ]
    return all.sort((a, b) => a.rank - b.rank).slice(0, limit)
  }, [query, limit, inventory, vms, hosts, pools, volumes, computeHosts])
}
