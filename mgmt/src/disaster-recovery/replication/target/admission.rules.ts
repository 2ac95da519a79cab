import { ApiError } from '../../../core/api/errors.ts'
import { formatSize } from '../../../core/lib/size.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import type { Pool } from '../../../storage/storage.schema.ts'
import type { Contents } from '../../../vms/backup/contents.rules.ts'
import type { Layout } from '../../../vms/layout/layout.schema.ts'
import { withCurrentRestrictions, withoutPrivileges } from '../../../vms/restrictions/restrictions.rules.ts'
import type { FormerVm } from '../../standby/standby.kind.ts'
import { originIn } from '../../standby/tenancy.rules.ts'
import type { ReplicationConfig, ReplicationTargets } from '../replication.schema.ts'

/** What the target lets a source do. The messages are shown at the source. */

export type Place = ReplicationTargets['pools'][number]
type Caller = Pick<SiteCaller, 'siteId' | 'accepts'>

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** Undefined for a host of this cluster, which has no limits. */
export function requireGrant({ siteId, accepts }: Caller) {
  if (siteId === null) return undefined
  if (accepts?.replicas) return accepts.replicas
  throw new ApiError(
    'illegal_state',
    'The target accepts no replicas from this site. Its administrator can allow them.',
  )
}

export function requirePools(caller: Caller, poolIds: readonly string[]): void {
  const granted = requireGrant(caller)?.poolIds
  if (granted === undefined || poolIds.every(id => granted.includes(id))) return
  throw new ApiError('illegal_state', 'The target does not allow this site to use the pool of the replica.')
}

export function requireBytes(caller: Caller, totalBytes: number): void {
  const maxBytes = requireGrant(caller)?.maxBytes ?? Number.POSITIVE_INFINITY
  if (totalBytes <= maxBytes) return
  const message = `The target allows ${formatSize(maxBytes)} for the replicas of this site, and they would need ${formatSize(totalBytes)}.`
  throw new ApiError('quota_exceeded', message)
}

/** `hosts` are those that are online. */
export function placesFor(
  caller: Caller,
  pools: readonly Pool[],
  hosts: readonly { id: string; name: string }[],
): Place[] {
  const granted = requireGrant(caller)?.poolIds
  const isUsable = ({ id, config, state }: Pool) =>
    (granted?.includes(id) ?? true) &&
    state.status === 'online' &&
    state.content.includes('volumes') &&
    !config.maintenance
  const reaches = ({ config, state }: Pool, hostId: string) =>
    config.shared
      ? (state.hosts?.some(each => each.hostId === hostId && each.status === 'online') ?? true)
      : config.hostId === hostId
  return pools
    .filter(isUsable)
    .flatMap(pool => {
      const { id, name, state } = pool
      return hosts
        .filter(host => reaches(pool, host.id))
        .map(host => ({
          id,
          name,
          hostId: host.id,
          hostName: host.name,
          availableBytes: state.availableBytes,
          ...(state.encrypted && { encrypted: true }),
        }))
    })
    .sort((a, b) => b.availableBytes - a.availableBytes)
}

export function choosePlace(
  places: readonly Place[],
  { targetHost, targetPool }: Pick<ReplicationConfig, 'targetHost' | 'targetPool'>,
): Place {
  const matches = (wanted: string | null, ...names: string[]) =>
    wanted === null || names.some(name => name.toLowerCase() === wanted.toLowerCase())
  const choices = (names: string[]) => `Choose one of: ${[...new Set(names)].join(', ')}.`
  if (places.length === 0)
    throw invalid('No other host there has a pool that can take the replica. Choose another site.', 'siteId')
  const onHost = places.filter(({ hostId, hostName }) => matches(targetHost, hostId, hostName))
  if (onHost.length === 0)
    throw invalid(
      `The host "${targetHost}" cannot take the replica. ${choices(places.map(each => each.hostName))}`,
      'targetHost',
    )
  const place = onHost.find(({ id, name }) => matches(targetPool, id, name))
  if (place !== undefined) return place
  throw invalid(
    `The pool "${targetPool}" cannot take the replica. ${choices(onHost.map(each => each.name))}`,
    'targetPool',
  )
}

const MAX_CONTROLLERS = 255

const isPlausible = ({ machine, lastPort, controllers }: Layout) =>
  /^pc-q35-\d+\.\d+$/.test(machine) && Math.max(lastPort, controllers.length) <= MAX_CONTROLLERS

/**
 * The settings of a VM of another site, without what only an administrator of this one may grant, and without ids that
 * could name something here: its project is only a name to be mapped. A VM that fails back gets again what it had here.
 */
export function confined(contents: Contents, hostId: string, former: FormerVm | undefined): Contents {
  const { projectId: _project, layout, config: sent, ...rest } = contents
  const { resourcePoolId: _pool, folderId: _folder, driversImageId: _drivers, ...settings } = withoutPrivileges(sent)
  const { cdromImageId = null, driversImageId } = former?.config ?? {}
  const config = { ...settings, cdromImageId, ...(driversImageId && { driversImageId }) }
  return {
    ...rest,
    hostId,
    origin: originIn(contents),
    ...(layout && isPlausible(layout) && { layout }),
    ...(former?.projectId && { projectId: former.projectId }),
    config: former ? { ...withCurrentRestrictions(config, former.config), folderId: former.config.folderId } : config,
  }
}
