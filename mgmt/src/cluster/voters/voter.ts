import { join } from 'node:path'
import type { Config } from '../../config.ts'
import { processMember } from '../../system/etcd/member.process.ts'
import { unitMember } from '../../system/etcd/member.unit.ts'
import type { LocalMemberOptions } from '../membership/local-member.ts'
import { membershipFiles } from '../membership/membership.ts'

/** The etcd member that this host may run, with its certificate files. */
export function voterOf(config: Config): Pick<LocalMemberOptions, 'files' | 'addresses' | 'voter' | 'votesAlone'> {
  const files = membershipFiles(config.stateDir)
  const { ports, tools } = config.cluster
  const { ca, cert, key } = files
  if (config.mode === 'appliance')
    return { files, addresses: [], voter: unitMember({ ca, cert, key }), votesAlone: true }
  const { address } = config.listen
  const url = (port: number, host = address) => `https://${host}:${port}`
  // The service connects to its own member on the loopback interface.
  const client = [...new Set([address, '127.0.0.1'])].map(host => url(ports.store, host)).join(',')
  const voter = processMember(join(tools ?? '/usr/bin', 'etcd'), {
    dataDir: join(config.stateDir, 'etcd'),
    listen: { client, peer: url(ports.storePeers) },
    tls: { ca, cert, key },
    isVolatile: true,
  })
  return { files, addresses: [address], voter, votesAlone: false }
}
