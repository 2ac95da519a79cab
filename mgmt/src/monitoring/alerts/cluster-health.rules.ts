import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { HostPath } from '../../network/host-networks/host-network.schema.ts'
import { brokenPaths } from '../../network/host-networks/paths/paths.rules.ts'
import type { Problem } from './problems.rules.ts'

/** Faults that the quorum survives for now. Pure. */

type Named = Pick<ResourceRef, 'id' | 'name'>

/** One for each network in which this host misses others. A host that responds in none has an alert of its own. */
export function pathProblems({ id, name }: Named, paths: readonly HostPath[]): Problem[] {
  return [...Map.groupBy(brokenPaths(paths), ({ network }) => network)].map(([network, broken]) => {
    const whom = broken.length === 1 ? broken[0]?.hostName : `${broken.length} hosts`
    const effect =
      network === null
        ? 'VMs and storage on the management uplink may be disconnected. While a cluster network connects the hosts, VMs do not fail over.'
        : 'The hosts are still connected through another network.'
    return {
      kind: 'service',
      resource: { kind: 'hosts', id, name },
      subject: `${id} paths ${network ?? 'management'}`,
      page: `/host-networks?host=${id}`,
      severity: network === null ? 'critical' : 'warning',
      title: `${name} cannot reach ${whom} over ${network === null ? 'the management network' : `host network ${network}`}`,
      message: `${effect} Check cables, switch ports and VLANs, and that no firewall blocks TCP port 2382.`,
      raiseAfter: 30,
    }
  })
}

export function commitProblems({ id, name }: Named, finding: string | undefined): Problem[] {
  if (finding === undefined) return []
  return [
    {
      kind: 'service',
      resource: { kind: 'hosts', id, name },
      subject: `${id} commits`,
      page: `/hosts/${id}`,
      severity: 'warning',
      title: `The system disk of ${name} is too slow for the cluster database`,
      message: `${finding} Longer delays can cost the cluster its quorum and pause protected VMs. Move busy VM disks out of the local pool, and check the health of the disk.`,
      raiseAfter: 0,
    },
  ]
}
