import type { Logger } from 'pino'
import type { Member } from './membership/member.store.ts'
import { renderPortLimit } from './port-limit.rules.ts'
import { CLUSTER_PORTS } from './tcp-ports.ts'

/** Prevents non-members from using up all connections of the cluster's ports. */
export interface PortLimit {
  /** Call this every few seconds, with undefined on a host without a cluster. Never rejects. */
  update(members: readonly Member[] | undefined): Promise<void>
}

/** `filter` runs a script for the kernel's packet filter. `further` are the addresses of members in host networks. */
export function portLimit(
  filter: (script: string) => Promise<void>,
  log: Pick<Logger, 'warn'>,
  further: () => string[] = () => [],
): PortLimit {
  // Rules do not survive a boot, and a host that never had a cluster has none to remove.
  let current = renderPortLimit(CLUSTER_PORTS, undefined)
  return {
    async update(members) {
      const next = renderPortLimit(CLUSTER_PORTS, members?.flatMap(({ addresses }) => addresses).concat(further()))
      if (next === current) return
      // If the kernel refuses the rules, they are not tried again: then connections are not limited.
      current = next
      await filter(next).catch(error => log.warn({ err: error }, 'connections to the cluster ports are not limited'))
    },
  }
}

/** False where several hosts share a machine and its packet filter. */
export const noPortLimit: PortLimit = { update: async () => {} }
