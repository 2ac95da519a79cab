import { z } from 'zod'
import type { Core } from '../../core/api/ports.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'

/** The parts of other records that name machines. */
const Member = z.object({ addresses: z.array(z.string()) }).transform(({ addresses }) => addresses)
const Target = z.object({ portals: z.array(z.string()) }).transform(({ portals }) => portals)
const Source = z.object({ server: z.string().optional(), monitors: z.array(z.string()).default([]) })
const Pool = z
  .object({ config: z.object({ source: Source }) })
  .transform(({ config: { source } }) => [source.server ?? [], source.monitors].flat())

interface Records {
  readonly store: Store
  readonly prefix: string
  readonly schema: z.ZodType<string[]>
}

/** Names and addresses, without their ports. Ceph writes a monitor as `[v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0]` too. */
const hostsIn = (text: string): string[] =>
  text.split(',').flatMap(part => {
    const found = parseEndpoint(part.replace(/^\[?v[12]:/, '').replace(/(\/\d+)?\]?$/, ''))
    return 'host' in found ? [found.host] : []
  })

async function read(all: readonly Records[]): Promise<string[]> {
  const lists = all.map(async ({ store, prefix, schema }) =>
    (await store.list(prefix)).entries.flatMap(({ value }) => schema.safeParse(value).data ?? []),
  )
  return (await Promise.all(lists)).flat().flatMap(hostsIn)
}

/** The members of the cluster and the servers of its storage, as the records name them. */
export function infrastructureRecords({ store, hostStore }: Pick<Core, 'store' | 'hostStore'>) {
  const members: Records[] = [{ store, prefix: kindPrefix('members'), schema: Member }]
  const storage: Records[] = [
    { store, prefix: kindPrefix('pools'), schema: Pool },
    { store, prefix: `${kindPrefix('settings')}iscsi-shared-`, schema: Target },
    { store: hostStore, prefix: `${kindPrefix('settings')}iscsi-target-`, schema: Target },
  ]
  return { places: [...members, ...storage], members: () => read(members), storage: () => read(storage) }
}
