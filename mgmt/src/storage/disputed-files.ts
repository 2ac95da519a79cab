import { ApiError } from '../core/api/errors.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { disputedFileRecord } from './disputed.kind.ts'
import type { StorageContext } from './storage.context.ts'

/**
 * Removing a host gives its volumes and images in shared pools to the cluster. The host can still read and forget them,
 * but it changes and deletes none of their files ([ADR 182](../../../adr/0182-a-host-asks-before-it-starts.md)).
 */

type Context = { core: Pick<StorageContext['core'], 'hostStore'> }

const marksOf = ({ core }: Context) => openRecords(core.hostStore, disputedFileRecord)

export const disputedIds = async (context: Context): Promise<Set<string>> => new Set(await marksOf(context).ids())
export const isDisputed = (context: Context, id: string): Promise<boolean> => marksOf(context).has(id)

/** The volumes of a pool that upkeep has to leave alone: disputed ones, and those that the pool says others hold. */
export const untouchableIds = async (context: Pick<StorageContext, 'core' | 'claims'>, poolId: string) =>
  new Set([...(await disputedIds(context)), ...(await context.claims.foreignIds(poolId))])

/** Also refuses a volume that another host holds. */
export async function refuseDisputed(
  context: Pick<StorageContext, 'core' | 'claims'>,
  { id, name }: { id: string; name: string },
): Promise<void> {
  if (!(await isDisputed(context, id))) return await context.claims.hold([id])
  const advice = 'Add this host to that cluster again, or use a clone of the volume.'
  throw new ApiError('illegal_state', `The former cluster of this host may be using "${name}". ${advice}`)
}

/** Deletes the files of a volume or an image unless they are disputed, and then its record. */
export async function deleteUnlessDisputed(
  context: Context,
  id: string,
  deleting: { files(): Promise<void>; record(): Promise<unknown> },
): Promise<void> {
  const keepsFiles = await isDisputed(context, id)
  if (!keepsFiles) await deleting.files()
  await deleting.record()
  // Last: a deletion that is repeated after a crash must find the mark.
  if (keepsFiles) await marksOf(context).delete(id)
}
