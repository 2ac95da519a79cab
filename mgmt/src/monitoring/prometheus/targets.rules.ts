import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { PrometheusTargets } from './prometheus.schema.ts'

/** For HTTP service discovery. A host that is down stays listed, so that its `up` becomes 0. */
export const targetsOf = (cluster: Cluster, portOf: (hostId: string) => number, domain?: string): PrometheusTargets =>
  cluster.members.map(({ id, name, addresses: [address = name] }) => {
    const host = domain === undefined ? address : `${name.split('.')[0]}.${domain}`
    return {
      targets: [`${host.includes(':') ? `[${host}]` : host}:${portOf(id)}`],
      labels: { instance: name, cluster: cluster.id === null ? name : cluster.name },
    }
  })
