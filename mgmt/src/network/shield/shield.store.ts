import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { type FollowOptions, openRecords } from '../../core/kinds/record-store.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import {
  hostTargetRecord,
  otherHostTargetRecord,
  otherSharedTargetRecord,
  sharedTargetRecord,
} from '../../storage/iscsi/iscsi.kind.ts'
import { nvmeSubsystemKind } from '../../storage/nvme/nvme.kind.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import { CephSource } from '../../storage/types/ceph/source.schema.ts'
import { NfsSource } from '../../storage/types/nfs/source.schema.ts'

/** Names and addresses, without their ports. Ceph writes a monitor as `[v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0]` too. */
const hostsIn = (text: string): string[] =>
  text.split(',').flatMap(part => {
    const found = parseEndpoint(part.replace(/^\[?v[12]:/, '').replace(/(\/\d+)?\]?$/, ''))
    return 'host' in found ? [found.host] : []
  })

/** The members of the cluster and the servers of its storage, as the records name them. */
export function infrastructureRecords({ store, hostStore }: Pick<Core, 'store' | 'hostStore'>) {
  const members = openRecords(store, memberRecord)
  const pools = readKind(store, poolKind)
  const subsystems = readKind(store, nvmeSubsystemKind)
  const targets = [
    openRecords(store, sharedTargetRecord),
    openRecords(store, otherSharedTargetRecord),
    openRecords(hostStore, hostTargetRecord),
    openRecords(hostStore, otherHostTargetRecord),
  ]
  return {
    members: async () => (await members.listReadable()).flatMap(({ value }) => value.addresses).flatMap(hostsIn),
    async storage() {
      const servers = (await pools.list()).flatMap(({ config: { source } }) =>
        [tryParseStored(NfsSource, source)?.server ?? [], tryParseStored(CephSource, source)?.monitors ?? []].flat(),
      )
      for (const records of targets)
        servers.push(...(await records.listReadable()).flatMap(({ value }) => value.portals))
      servers.push(...(await subsystems.list()).flatMap(({ config }) => config.portals))
      return servers.flatMap(hostsIn)
    },
    async follow(changed: () => void, options: FollowOptions) {
      for (const records of [members, pools, subsystems, ...targets]) await records.follow(changed, options)
    },
  }
}
