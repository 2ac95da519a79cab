import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { type Command, commandsFor } from '../actions/commands.ts'
import { useActions } from '../actions/useActions.ts'
import { VM_ACTIONS } from '../actions/vm-actions.ts'
import { queries } from '../api/queries.ts'
import { useComputeHosts } from '../api/useComputeHosts.ts'

/** The actions that the text of the palette may mean, the best matches first. */
export function useCommands(query: string, limit: number): Command[] {
  const { inventory } = useActions()
  const vms = useQuery(queries.vms()).data
  const pools = useQuery(queries.pools()).data
  const computeHosts = useComputeHosts()
  return useMemo(() => {
    const context = { inventory, limit, targets: { hosts: computeHosts ?? [], pools: pools ?? [] } }
    return [...commandsFor(query, VM_ACTIONS, vms ?? [], context)].sort((a, b) => a.rank - b.rank).slice(0, limit)
  }, [query, limit, inventory, vms, pools, computeHosts])
}
