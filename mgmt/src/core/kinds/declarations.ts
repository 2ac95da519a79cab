import { z } from 'zod'
import { Id, Name, ResourceRef, Timestamp } from '../api/common.schema.ts'
import type { ApiError } from '../api/errors.ts'
import type { Permission } from '../api/permissions.ts'
import type { ServedBy } from '../api/serving.rules.ts'
import type { Protection } from '../loss/loss.schema.ts'
import type { Usage } from '../quotas/quota.rules.ts'
import type { SecretFields } from '../secrets/secret.schema.ts'
import { register, registerCollection } from './registry.ts'

/**
 * Who has a record, and so what happens to it when a host joins or leaves a cluster.
 *
 * | scope | a joining host | a leaving host |
 * |---|---|---|
 * | `host` | keeps it in its own store, which is never replicated | keeps it |
 * | `owner` | brings it | takes it along, if it is the record's `hostId` |
 * | `shared` | brings it, unless the cluster has it already | takes a copy |
 * | `installation` | adopts the cluster's | takes a copy |
 * | `cluster` | has none | leaves it behind |
 */
export type Scope = 'host' | 'owner' | 'shared' | 'installation' | 'cluster'

/**
 * The record goes wherever a resource goes: the one of this kind whose id starts the record's id, or the one that the
 * function returns.
 */
export type Follows<V> = { readonly follows: string } | { follows(value: V): { kind: string; id: string } | undefined }

/** A collection of the API: the first segment of its paths, and the `kind` of its events. */
export interface Collection {
  readonly name: string
  /** In fields (`securityGroupId`), operation ids and the audit log; by default the name without its last letter. */
  readonly singular?: string | undefined
  /** In messages: "There is no virtual machine with the id …". */
  readonly noun: string
  /** The host that serves `/<name>/:id`. */
  readonly servedBy: ServedBy
  /** `POST /<name>` is served by the host that the request selects. */
  readonly isPlaced?: boolean
  /** Each host keeps the lists of the others in memory, and updates them on events. */
  readonly isFollowed?: boolean
  /** `read` is also required to receive its events. */
  readonly permissions: { readonly read: Permission; readonly write: Permission }
}

/** Declares a collection whose items are not declared with `defineKind`, such as tasks. */
export const defineCollection = (collection: Collection): Collection => registerCollection(collection)

/** Data that is not a resource: settings, leases, locks and journals. */
export interface RecordType<V = unknown> {
  /** Below the root of the store. A prefix that is followed by an id ends in "-" or "/"; any other key is a singleton. */
  readonly key: string
  readonly schema: z.ZodType<V>
  readonly scope: Exclude<Scope, 'owner'> | Follows<V>
  /**
   * For a key that holds one thing after another, like a lock. A value with another identity does not inherit the unknown
   * fields of its predecessor. By default this is the field `id`.
   */
  identity?(value: V): string
  /** Only one host writes each record, so a write need not have seen the previous one in that host's copy of the store. */
  readonly hasOneWriter?: boolean
  readonly secrets?: SecretFields
  /** A leaving host takes no copy, despite the scope. By default that applies to what has `secrets`. */
  readonly staysInCluster?: boolean
}

export const defineRecord = <V>(type: RecordType<V>): RecordType<V> => register(type)

export const Phase = z.enum(['creating', 'ready', 'deleting'])
export type Phase = z.infer<typeof Phase>

/** The stored part of a resource. `revision` is the store's and becomes the ETag. State is never stored. */
export interface Resource<C> {
  readonly id: string
  readonly revision: number
  readonly name: string
  /** Only for kinds that are `inProjects`; absent in the default project. */
  readonly projectId?: string | undefined
  readonly config: C
  readonly createdAt: string
  readonly updatedAt: string
}

/** A resource that belongs to a host. */
export interface StoredRecord<C> extends Resource<C> {
  readonly phase: Phase
  readonly hostId: string
  /** Resource that it was created for and is deleted with while the phase is `creating`. */
  readonly owner?: ResourceRef
}

export type ResourceOf<C, S extends Scope> = S extends 'owner' | 'host' ? StoredRecord<C> : Resource<C>

/** A field that holds ids of other resources. They must exist when they are added, and are `in_use` from then on. */
export interface Reference<C> {
  /** The name of their kind. */
  readonly to: string
  ids(config: C): readonly (string | null | undefined)[]
  /** Does not prevent their deletion. */
  readonly weak?: boolean
}

export interface Referrer {
  readonly kind: string
  readonly id: string
  readonly name: string
}

type Pattern<T> = T extends object ? { readonly [K in keyof T]?: Pattern<T[K]> } : T

/**
 * When a restore of a settings report brings a resource back (ADR 121).
 *
 * | group | is restored |
 * |---|---|
 * | `preselected` | by default |
 * | `on-request` | if it is selected: it could give back revoked access, or disturb a site that still runs |
 * | `infrastructure` | if it is selected, and before all others: it depends on the hardware |
 */
export type RestoreGroup = 'preselected' | 'on-request' | 'infrastructure'

export interface KindOptions<C, S extends Scope>
  extends Pick<Collection, 'name' | 'singular' | 'noun' | 'permissions'> {
  /** Replaces the noun in lists of changes. */
  readonly abbreviation?: string
  readonly config: z.ZodType<C>
  readonly scope: S
  /** Its feature lists a restorer, as `resourceFeature` does. Otherwise `never` says why it is not restored. */
  readonly restore: RestoreGroup | { readonly never: string }
  /** The feature level that is required to write one. */
  readonly since?: number
  /** By default `Name`. */
  readonly nameSchema?: z.ZodType<string>
  /** Names are unique per kind and case-insensitive, unless they only have to be unique `within` a parent. */
  readonly uniqueNames?: false | { within(config: C): string | null }
  /** Each belongs to a project, within which its name is unique. */
  readonly inProjects?: boolean
  /** Resources that always exist. They are not stored, and cannot be changed. */
  readonly builtIn?: readonly Resource<NoInfer<C>>[]
  /** By field name. */
  readonly references?: Readonly<Record<string, Reference<NoInfer<C>>>>
  /** What it gives the VMs that it selects. A request on the kind may end that. Required with a weak reference to VMs or folders. */
  readonly protects?: Protection | 'nothing'
  /** Replaces the standard error for the deletion of a resource that `users` refer to. */
  inUse?(name: string, users: readonly Referrer[]): ApiError
  /** With the scope `owner`: all hosts use a resource with such a config, so the cluster keeps it when its owner leaves. */
  readonly sharedIf?: NoInfer<Pattern<C>>
  /** Requests for a resource that matches `sharedIf` are not forwarded to its owner. */
  readonly anyHostManagesShared?: boolean
  /** What one counts against the quota of its project. */
  readonly usage?: Usage<NoInfer<C>>
  /** The usage counts once for each of these other resources, against their projects. */
  readonly usedBy?: { readonly kind: string; ids(config: C): readonly string[] }
  /** A change of a ready resource to this config only records what has happened, so no quota refuses it. */
  hasGrownAlready?(config: C): boolean
  /** `manual`: the feature publishes events itself, once a change has taken effect. By default the store does. */
  readonly events?: 'manual'
  /** By default the owner, or any host if there is none. */
  readonly servedBy?: ServedBy
  /** By default resources with the scope `owner` are followed. */
  readonly isFollowed?: boolean
  /** For formats that were released earlier: another prefix than `<name>/`. */
  readonly key?: string
  /** For formats that were released earlier: the fields of the config are stored beside the name. */
  readonly flat?: boolean
  readonly secrets?: SecretFields
  readonly staysInCluster?: RecordType['staysInCluster']
}

/** A kind of resource. Kinds with the same name form one collection with one namespace, described by the first. */
export interface Kind<C = unknown, S extends Scope = Scope> extends KindOptions<C, S> {
  readonly key: string
  /** Its records have a `hostId` and a `phase`, and their unique names have keys of their own. */
  readonly isOwned: boolean
  /** The stored value. */
  readonly schema: z.ZodType<Record<string, unknown>>
}

const EPOCH = new Date(0).toISOString()

export const builtIn = <C>(id: string, name: string, config: C): Resource<C> => ({
  id,
  name,
  config,
  revision: 0,
  createdAt: EPOCH,
  updatedAt: EPOCH,
})

const SERVED_BY: Partial<Record<Scope, ServedBy>> = { owner: 'owner', host: 'holder' }

export function defineKind<C, S extends Scope>(options: KindOptions<C, S>): Kind<C, S> {
  const { name, singular, noun, permissions, scope, config, nameSchema = Name, references = {} } = options
  const isOwned = scope === 'owner' || scope === 'host'
  // One commit cannot check both stores of a host.
  if (scope === 'host' && Object.keys(references).length > 0) throw new TypeError(`${name} cannot have references`)
  if (isOwned && options.uniqueNames) throw new TypeError(`the names of ${name} cannot be unique within a parent`)
  const schema = z.strictObject({
    format: z.literal(1),
    name: nameSchema,
    ...(options.flat && config instanceof z.ZodObject ? config.shape : { config }),
    ...(isOwned && { phase: Phase, hostId: Id, owner: ResourceRef.optional() }),
    ...(options.inProjects && { projectId: Id.optional() }),
    createdAt: Timestamp,
    updatedAt: Timestamp,
  })
  const { servedBy = SERVED_BY[scope] ?? 'any', isFollowed = scope === 'owner' } = options
  const isPlaced = servedBy === 'owner' || servedBy === 'holder'
  registerCollection({ name, singular, noun, permissions, servedBy, isPlaced, isFollowed })
  return register({ ...options, key: options.key ?? `${name}/`, isOwned, schema })
}
