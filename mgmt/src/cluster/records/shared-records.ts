import { z } from 'zod'
import type { ResourceKind } from '../../core/api/common.schema.ts'
import { ALL_RECORDS, nameKey, recordKey } from '../../core/store/keys.ts'
import type { Entry, Operation, Store } from '../../core/store/store.ts'
import type { HostRecord } from '../join/join.plan.ts'
import type { JoinInventory } from '../join/join.schema.ts'
import { MEMBERS, MemberRecord } from '../membership/member.store.ts'
import { isSharedSetting, resourceOf } from './settings.rules.ts'

const NAMES = `${ALL_RECORDS}names/`

/** The parts of a key: its type, and the id or the name after it. */
const partsOf = (key: string): [kind: string, rest: string] => {
  const path = key.slice(ALL_RECORDS.length)
  const end = path.indexOf('/')
  return [path.slice(0, end), path.slice(end + 1)]
}

/** Whether the hosts of a cluster share it. A single host stores it beside data that never leaves the host. */
export function isShared(key: string): boolean {
  const [kind, rest] = partsOf(key)
  if (kind === 'settings') return isSharedSetting(rest)
  return kind !== 'uploads' && !key.startsWith(`${NAMES}uploads/`)
}

export async function readShared(store: Store): Promise<{ entries: Entry[]; revision: number }> {
  const { entries, revision } = await store.list(ALL_RECORDS)
  return { entries: entries.filter(({ key }) => isShared(key)), revision }
}

export function recordsIn(entries: readonly Entry[]): HostRecord[] {
  const unique = new Set(
    entries.flatMap(({ key, value }) => {
      const [kind] = key.startsWith(NAMES) ? key.slice(NAMES.length).split('/') : []
      return kind === undefined ? [] : [`${kind}/${value}`]
    }),
  )
  return entries.flatMap(({ key, value }) => {
    if (key.startsWith(NAMES)) return []
    const [kind, id] = partsOf(key)
    return [{ kind, id, value, isUnique: unique.has(`${kind}/${id}`) }]
  })
}

const Named = z.looseObject({ name: z.string() })

/** Writes records with their names. */
export const putsOf = (records: readonly HostRecord[]): Operation[] =>
  records.flatMap(({ kind, id, value, isUnique }) => {
    // These types come from keys, so they are valid.
    const of = kind as ResourceKind
    const put: Operation = { op: 'put', key: recordKey(of, id), value }
    return isUnique ? [put, { op: 'put', key: nameKey(of, Named.parse(value).name), value: id }] : [put]
  })

const Owned = z.looseObject({ hostId: z.string() })

const SharedPool = z.looseObject({ config: z.looseObject({ shared: z.literal(true) }) })
/** Volumes of every host may be in it. */
export const isSharedPool = ({ kind, value }: HostRecord): boolean =>
  kind === 'pools' && SharedPool.safeParse(value).success

/** Shared resources, whichever host they belong to: bridged networks and shared pools. */
export const isForAll = (record: HostRecord): boolean =>
  isSharedPool(record) || (record.kind === 'networks' && bridgedOf(record.id, record.value) !== undefined)

export const pathOf = ({ kind, id }: Pick<HostRecord, 'kind' | 'id'>): string => `${kind}/${id}`

/** These resources with their settings, such as the keys of a pool. */
export function withSettings(resources: readonly HostRecord[], all: readonly HostRecord[]): HostRecord[] {
  const paths = new Set(resources.map(pathOf))
  return [...resources, ...all.filter(record => paths.has(resourceOf(record) ?? ''))]
}

/** Records that belong to one host alone. */
export function recordsOfHost(records: readonly HostRecord[], hostId: string): HostRecord[] {
  const isOwn = ({ value }: HostRecord) => Owned.safeParse(value).data?.hostId === hostId
  const own = records.filter(record => record.kind !== 'settings' && isOwn(record) && !isForAll(record))
  return withSettings(own, records)
}

/** Shared resources that belong to a host, with `newOwnerId` as their new owner. */
export const inheritedFrom = (records: readonly HostRecord[], hostId: string, newOwnerId: string): HostRecord[] =>
  records.flatMap(record => {
    const owned = Owned.safeParse(record.value).data
    return owned?.hostId === hostId && isForAll(record) ? [{ ...record, value: { ...owned, hostId: newOwnerId } }] : []
  })

/**
 * Without the shared pools and folders that the cluster has already, because this host was a member before, or has
 * tried to become one. Its volumes and VMs are in them. The cluster's keys of these pools are the current ones.
 */
export function withoutKnown(own: readonly HostRecord[], present: readonly Entry[]): HostRecord[] {
  const known = new Set(present.map(({ key }) => key))
  // These types come from keys, so they are valid.
  const isKnown = ({ kind, id }: HostRecord) => known.has(recordKey(kind as ResourceKind, id))
  const brought = own.filter(record => !((record.kind === 'folders' || isSharedPool(record)) && isKnown(record)))
  const paths = new Set(brought.map(pathOf))
  return brought.filter(record => {
    const resource = resourceOf(record)
    return resource === undefined || paths.has(resource) || !isKnown(record)
  })
}

/** Deletes records with their names. Names come first: after an interruption, one without its record would not be found. */
export const deletesOf = (records: readonly HostRecord[]): Operation[] =>
  putsOf(records)
    .map(({ key }): Operation => ({ op: 'delete', key }))
    .reverse()

const Network = z.looseObject({
  name: z.string(),
  config: z.looseObject({
    network: z.looseObject({ type: z.literal('bridged'), vlan: z.number().nullable(), trunk: z.string().optional() }),
  }),
})
const bridgedOf = (id: string, value: unknown) => {
  const network = Network.safeParse(value).data
  if (network === undefined) return undefined
  const { vlan, trunk } = network.config.network
  return { id, name: network.name, vlan, ...(trunk !== undefined && { trunk }) }
}
const Vm = z.looseObject({
  name: z.string(),
  config: z.looseObject({ nics: z.array(z.looseObject({ mac: z.string() })) }),
})

/** The records to compare with those of a joining host, without those of its earlier attempts. */
export function inventoryOf(entries: readonly Entry[], joiningId: string): JoinInventory {
  const all = recordsIn(entries)
  const left = new Set(recordsOfHost(all, joiningId))
  const records = all.filter(record => !left.has(record))
  const of = (kind: string) => records.filter(record => record.kind === kind)
  return {
    hostIds: entries.flatMap(({ key, value }) =>
      key.startsWith(MEMBERS) && MemberRecord.safeParse(value).data?.state !== 'joining'
        ? [key.slice(MEMBERS.length)]
        : [],
    ),
    names: records.flatMap(({ kind, value, isUnique }) =>
      isUnique ? [`${kind}/${Named.parse(value).name.toLowerCase()}`] : [],
    ),
    macs: Object.fromEntries(
      of('vms').flatMap(({ value }) => {
        const vm = Vm.safeParse(value).data
        return vm?.config.nics.map(({ mac }) => [mac, vm.name]) ?? []
      }),
    ),
    bridged: of('networks').flatMap(({ id, value }) => bridgedOf(id, value) ?? []),
  }
}
