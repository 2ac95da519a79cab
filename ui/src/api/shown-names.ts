import type { Network, Pool } from '../../../mgmt/api-types.ts'
import { type InProject, projectIdOf } from '../../../mgmt/src/core/api/project-id.ts'
import { nameOnHost, stemOf } from '../../../mgmt/src/model/members/default-names.rules.ts'

/*
 * Each host has a default pool and a NAT network, which get a suffix when it joins a cluster. The lists of pools and
 * networks have them as "local on bravo" in `name`, and the name for requests in `apiName` (ADR 112).
 */

type Named = { name: string; apiName?: string }
export type HostBound = Pool | Network

/** The item with the name that the API knows it by. */
export const withApiName = <T extends Named>(item: T): T => (item.apiName ? { ...item, name: item.apiName } : item)

/** The host of a default pool or NAT network; undefined for all others. */
export function hostOf(item: HostBound): string | undefined {
  const { config, state } = item
  if ('builtIn' in state) return state.builtIn ? state.hostId : undefined
  return config.type === 'directory' && !config.shared ? config.hostId : undefined
}

/** For a pool of which only the name is known, and a host that has it. */
export function poolNameOn(name: string, hostName: string | null): string {
  return hostName !== null && stemOf(name, hostName) === 'local' ? `local on ${hostName}` : name
}

/** Whether a list has the defaults of several hosts. Those of a single host need no explanation. */
export const spansHosts = (items: readonly HostBound[]): boolean => items.filter(hostOf).length > 1

export function withHostNames<T extends HostBound>(
  items: readonly T[],
  hosts: readonly { id: string; name: string }[],
): T[] {
  const names = new Map(spansHosts(items) ? hosts.map(({ id, name }) => [id, name]) : [])
  return items.map(withApiName).map(item => {
    const host = names.get(hostOf(item) ?? '')
    if (host === undefined) return item
    return { ...item, name: nameOnHost(item.name, host), apiName: item.name }
  })
}

const keyOf = ({ name }: Named) => name.toLowerCase()

export const hasNamesakes = (items: readonly Named[]): boolean => new Set(items.map(keyOf)).size < items.length

/** Names are only unique in a project, so those that occur twice become "web (acme)". */
export function withProjectNames<T extends Named & InProject>(
  items: readonly T[],
  projects: readonly { id: string; name: string }[],
): T[] {
  const namesakes = Map.groupBy(items, keyOf)
  return items.map(item => {
    const isAmbiguous = namesakes.get(keyOf(item))?.some(other => projectIdOf(other) !== projectIdOf(item))
    const project = isAmbiguous && projects.find(({ id }) => id === projectIdOf(item))
    return project ? { ...item, name: `${item.name} (${project.name})`, apiName: item.apiName ?? item.name } : item
  })
}
