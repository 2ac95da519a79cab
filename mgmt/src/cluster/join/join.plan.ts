import {
  configOf,
  headerOf,
  kindOf,
  leaderOf,
  namespaceOfRecord,
  pathOf,
  type RawRecord,
  scopeOf,
} from '../../core/kinds/scope.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { isSameName } from '../../network/host-networks/host-network.rules.ts'
import { hostNetworkObstacles } from '../../network/host-networks/joining.rules.ts'
import { networkKind } from '../../network/network.kind.ts'
import { routerKind } from '../../network/routers/router.kind.ts'
import { isSameVlans } from '../../network/vlan.rules.ts'
import type { JoinInventory } from './join.schema.ts'
import { planSelections, type Selections } from './selections.rules.ts'
import { planTwins } from './twins.rules.ts'

export interface JoiningHost {
  id: string
  name: string
  /** The name that the administrator has chosen for it. */
  newName?: string | undefined
  records: readonly RawRecord[]
  /** It is a member that has missed a forced quorum, so its tags mean the same. */
  isReturning?: boolean
  isOff(vmId: string): boolean
}

export interface RecordPlan {
  /** The resources that a host brings into the cluster. */
  records: RawRecord[]
  /** The name of the joining host in the cluster. */
  hostName: string
  isWitness?: boolean
  exclusions?: Selections['exclusions'] | undefined
  changes: string[]
  obstacles: string[]
}

const nameOf = ({ value }: RawRecord) => headerOf(value)?.name ?? ''

export const macsOf = (record: RawRecord): string[] =>
  record.kind === vmKind.name ? (configOf(vmKind, record.value)?.nics.map(({ mac }) => mac) ?? []) : []

export function bridgedOf(record: RawRecord): JoinInventory['bridged'][number] | undefined {
  const network = record.kind === networkKind.name ? configOf(networkKind, record.value)?.network : undefined
  if (network?.type !== 'bridged') return undefined
  const { vlan, trunk, uplink } = network
  return { id: record.id, name: nameOf(record), vlan, ...(trunk !== undefined && { trunk }), ...(uplink && { uplink }) }
}

/** Listed among the names of a cluster for each shared pool and each resource without an owner, which a returning host has too. */
export const knownKey = (record: RawRecord): string => `ids/${pathOf(record)}`

const NAME_LENGTH = 63
/** Accounts and settings of all hosts: the cluster keeps its own. Those of a resource come with it. */
const isLeftBehind = (record: RawRecord): boolean =>
  !['owner', 'shared'].includes(scopeOf(record)) && leaderOf(record) === undefined

/** `name` with a suffix that makes it unique, within the maximum length. */
function freeName(name: string, end: string, isTaken: (name: string) => boolean): string {
  for (let count = 1; ; count++) {
    const suffix = count === 1 ? `-${end}` : `-${end}-${count}`
    const free = `${name.slice(0, NAME_LENGTH - suffix.length)}${suffix}`
    if (!isTaken(free)) return free
  }
}

/** The next unused address with the same manufacturer's prefix. */
function freeMac(mac: string, isTaken: (mac: string) => boolean): string {
  const digits = mac.replaceAll(':', '')
  for (let last = Number.parseInt(digits.slice(6), 16) + 1; ; last++) {
    const next = `${digits.slice(0, 6)}${(last % 2 ** 24).toString(16).padStart(6, '0')}`.replaceAll(/..(?=.)/g, '$&:')
    if (!isTaken(next)) return next
  }
}

const escaped = (text: string) => text.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`)

/**
 * Replaces ids and addresses wherever a record mentions them, because snapshots contain the settings of their VM too.
 */
function replaceIn(value: unknown, replacements: ReadonlyMap<string, string>): unknown {
  if (replacements.size === 0) return value
  const any = new RegExp([...replacements.keys()].map(escaped).join('|'), 'g')
  const text = JSON.stringify(value)
  const replaced = text.replaceAll(any, found => replacements.get(found) ?? found)
  // The secrets in a copy would be dated as new.
  return replaced === text ? value : JSON.parse(replaced)
}

/**
 * A host's records as they are stored in a cluster. Resources with names that are in use get the host's name as suffix,
 * bridged networks of the same VLAN are merged, and a duplicate MAC address is replaced while its VM is off. Files are
 * not moved, so images stay with their host, even if another host has the same image.
 */
export function recordPlan(inventory: JoinInventory, host: JoiningHost): RecordPlan {
  const { changes, obstacles, dropped, reclaimed } = planTwins(inventory, host)
  const taken = new Set(inventory.names)
  const own = host.records.filter(record => !isLeftBehind(record) && !dropped.includes(record))
  for (const record of reclaimed)
    if (inventory.resources?.[pathOf(record)]?.name === nameOf(record)) taken.add(knownKey(record))
  // A name that the host releases is not given to another of its records, which would be confusing.
  for (const record of own) taken.add(`own ${namespaceOfRecord(record)}${nameOf(record).toLowerCase()}`)
  const isFree = (namespace: string, name: string) => !taken.has(namespace + name.toLowerCase())
  const isTaken = (namespace: string) => (name: string) =>
    !isFree(namespace, name) || taken.has(`own ${namespace}${name.toLowerCase()}`)

  const { newName } = host
  const hostName =
    newName ?? (isFree('hosts/', host.name) ? host.name : freeName(host.name, host.id.slice(-6), isTaken('hosts/')))
  if (!isFree('hosts/', hostName))
    obstacles.push(`The cluster already has a host named ${hostName}. Choose another name.`)
  else if (hostName !== host.name)
    changes.push(`The host is renamed to ${hostName}${newName ? '' : `, because the name ${host.name} is in use`}.`)

  const replacements = new Map<string, string>()
  const merged = new Set<string>()
  for (const { id, name, vlan, trunk, uplink } of own.flatMap(record => bridgedOf(record) ?? [])) {
    const same = inventory.bridged.find(
      network => network.id === id || (isSameVlans(network, { vlan, trunk }) && isSameName(network.uplink, uplink)),
    )
    if (same === undefined) continue
    merged.add(id)
    if (same.id !== id) replacements.set(id, same.id)
    const where = trunk ? `a trunk (${trunk})` : vlan === null ? 'without a VLAN' : `in VLAN ${vlan}`
    if (name !== same.name)
      changes.push(`The network "${name}" is merged into the cluster network "${same.name}", which is also ${where}.`)
  }

  obstacles.push(...hostNetworkObstacles(own, inventory.hostNetworks))
  // What this host has granted must not extend to the cluster.
  for (const site of host.records.filter(({ kind }) => kind === 'sites'))
    obstacles.push(`${host.name} is paired with the site "${nameOf(site)}". Remove that site first.`)

  const macs = new Map(Object.entries(inventory.macs))
  const ownMacs = new Set(own.flatMap(macsOf))
  for (const record of own) {
    for (const mac of macsOf(record)) {
      const user = macs.get(mac)
      if (user === undefined) continue
      const name = nameOf(record)
      if (!host.isOff(record.id)) {
        obstacles.push(`The VM "${name}" is running with the same MAC address as "${user}", ${mac}. Shut it down.`)
        continue
      }
      const next = freeMac(mac, each => macs.has(each) || ownMacs.has(each))
      ownMacs.add(next)
      replacements.set(mac, next)
      changes.push(`The VM "${name}" gets the MAC address ${next}, because "${user}" already uses ${mac}.`)
    }
  }

  const rename = (record: RawRecord): unknown => {
    const value = record.value as { config?: object }
    if (record.kind === 'hosts')
      return record.id === host.id ? { ...value, name: hostName, config: { ...value.config, hostName } } : value
    const [namespace, before] = [namespaceOfRecord(record), nameOf(record)]
    if (namespace === undefined || isFree(namespace, before) || taken.has(knownKey(record))) return value
    const name = freeName(before, hostName, isTaken(namespace))
    taken.add(namespace + name.toLowerCase())
    const kind = kindOf(record)
    const noun = kind?.abbreviation ?? kind?.noun ?? record.kind
    changes.push(`The ${noun} "${before}" is renamed to "${name}", because its name is in use.`)
    return { ...value, name }
  }
  const selections = host.isReturning
    ? undefined
    : planSelections(inventory, host.records, record => inventory.names.includes(knownKey(record)))
  changes.push(...(selections?.changes ?? []))
  obstacles.push(...(selections?.obstacles ?? []))
  const records = own
    .filter(({ id }) => !merged.has(id))
    .map(record => selections?.pinned.get(record) ?? record)
    .map(record => ({ ...record, value: replaceIn(rename(record), replacements) }))
  for (const router of host.records.filter(({ kind }) => kind === routerKind.name))
    changes.push(
      `The router "${nameOf(router)}" is deleted, with its load balancers and VPN. Create it again in the cluster.`,
    )
  if (host.records.some(({ kind, id }) => kind === 'settings' && id === 'administrator'))
    changes.push('The accounts and API tokens of this host are removed. You log in with the accounts of the cluster.')
  return { records, hostName, exclusions: selections?.exclusions, changes, obstacles }
}

/** Compatible versions of stored formats. */
const LEVELS_APART = 1
const CLOCKS_APART_MS = 10 * 60_000

export interface Side {
  name: string
  version: string
  level: number
  timeMs: number
}

/** Why two hosts cannot form a cluster, whatever their records are. */
export function incompatibilities(cluster: Side, host: Side & { id: string }, hostIds: readonly string[]): string[] {
  const obstacles: string[] = []
  if (hostIds.includes(host.id)) {
    const text = `The cluster has a host with the same id as ${host.name}: one was cloned from the other's disk. Reinstall the cloned host.`
    obstacles.push(text)
  }
  if (Math.abs(cluster.level - host.level) > LEVELS_APART) {
    const [older, newer] = cluster.level < host.level ? [cluster, host] : [host, cluster]
    obstacles.push(`Update ${older.name} first: its version ${older.version} is too old for ${newer.version}.`)
  }
  if (Math.abs(cluster.timeMs - host.timeMs) > CLOCKS_APART_MS) {
    const minutes = Math.round(Math.abs(cluster.timeMs - host.timeMs) / 60_000)
    const apart = minutes < 120 ? `${minutes} minutes` : `${Math.round(minutes / 60)} hours`
    obstacles.push(
      `The clocks of ${cluster.name} and ${host.name} are ${apart} apart. Set the correct time on both hosts.`,
    )
  }
  return obstacles
}
