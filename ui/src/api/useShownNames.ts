import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { queries } from './queries.ts'

/** Gives pools or networks from another response than their list the names that the list has. */
export function useShownNames(kind: 'pools' | 'networks') {
  const pools = useQuery({ ...queries.pools(), enabled: kind === 'pools' }).data
  const networks = useQuery({ ...queries.allNetworks(), enabled: kind === 'networks' }).data
  const listed: readonly { id: string; name: string }[] = { pools, networks }[kind] ?? []
  return <T extends { id: string; name: string }>(item: T): T => ({
    ...item,
    name: listed.find(({ id }) => id === item.id)?.name ?? item.name,
  })
}

/** Reads pools and networks again when a host is added or renamed, because their names may contain its name. */
export function useFollowHostNames(): void {
  const client = useQueryClient()
  const names = useQuery({
    ...queries.cluster(),
    refetchInterval: false,
    select: ({ members }) => members.map(({ name }) => name).join(),
  }).data
  const previous = useRef(names)
  useEffect(() => {
    if (previous.current !== undefined && previous.current !== names)
      for (const kind of ['pools', 'networks']) void client.invalidateQueries({ queryKey: [kind, 'list'] })
    previous.current = names
  }, [client, names])
}
