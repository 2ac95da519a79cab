import { useQuery } from '@tanstack/react-query'
import type { Cluster, Host } from '../../../mgmt/api-types.ts'
import { runsVms, standInOf } from '../../../mgmt/src/model/members/role.rules.ts'
import { queries } from './queries.ts'

const withoutWitnesses = (hosts: readonly Host[]) => hosts.filter(({ state }) => runsVms(state))

/** The hosts that can have VMs and pools. */
export const useComputeHosts = (): Host[] | undefined => useQuery({ ...queries.hosts(), select: withoutWitnesses }).data

/** The host that carries out a request that names none: the one that serves this page, unless that is a witness. */
export const defaultHostId = ({ hostId, members }: Cluster): string | undefined =>
  members.some(member => member.id === hostId && !runsVms(member)) ? standInOf(members) : hostId
