import { expect } from 'vitest'
import type { Change } from '../../mgmt/src/host/changes/change.schema.ts'
import type { HostNetworkOverview, HostNetworkTest } from '../../mgmt/src/network/host-networks/host-network.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { BUSY_MS } from './three-hosts.ts'

export const HOST_NETWORKS = '/api/v1/cluster/host-networks'
export const often = { deadlineMs: BUSY_MS, everyMs: 300 }

/** Host networks through the API, as an administrator changes and tests them. */
export function hostNetworksOf(api: () => ApiClient) {
  const get = () => api().get<HostNetworkOverview>(HOST_NETWORKS)
  const leaves = (id: string, ...statuses: Change['status'][]) =>
    until(
      `the change is no longer ${statuses.join(' or ')}`,
      async () => {
        const change = await api().get<Change>(`/api/v1/changes/${id}`)
        return !statuses.includes(change.status) && change
      },
      often,
    )
  const propose = async (config: object) => {
    const { id } = await api().change<Change>('PUT', HOST_NETWORKS, { config, confirmWithinSeconds: 600 })
    expect(await leaves(id, 'applying')).toMatchObject({ status: 'waiting', reason: null })
    return id
  }
  /** Resolves with the change when it has ended. */
  const confirm = async (id: string) => {
    // The first request may use a connection from before the change.
    const isDecided = async () => (await api().call('POST', `/api/v1/changes/${id}/actions/confirm`)).status !== 409
    await until('a new connection is accepted', isDecided, often)
    return await leaves(id, 'confirming', 'reverting')
  }
  return {
    get,
    propose,
    confirm,
    async apply(config: object) {
      expect(await confirm(await propose(config))).toMatchObject({ status: 'confirmed' })
    },
    findings: async (...addresses: string[]) =>
      (await api().post<HostNetworkTest>(`${HOST_NETWORKS}/actions/test`, { addresses })).findings,
    /** Waits until the uplinks and networks of a host have these statuses, in that order. */
    async untilStatuses(hostName: string, ...statuses: string[]) {
      const areThese = async () => {
        const { state } = (await get()).hosts.find(host => host.hostName === hostName) ?? {}
        const links = [...(state?.uplinks ?? []), ...(state?.networks ?? [])]
        expect(
          links.map(({ status }) => status),
          JSON.stringify(links),
        ).toEqual(statuses)
        return true
      }
      await until(`the links of ${hostName} are ${statuses.join(', ')}`, areThese, often)
    },
  }
}
