import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { dueAround } from '../../core/lib/schedule.rules.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import type { CopiedDisk, Copy, Cutover, Member, MemberState, Request, WaveConfig } from './wave.kind.ts'
import type { ImportWave, WaveVm } from './wave.schema.ts'

/** More exports at a time exhaust the memory that ESXi has for them. */
const VMS_PER_ESXI_HOST = 2

export const waveRef = ({ id, name }: { id: string; name: string }): ResourceRef => ({ kind: 'import-waves', id, name })

/** The VM that a user means by an ID or a name. `place` completes "There is no VM … in". */
export function findVm<V extends { ref: string; name: string }>(vms: readonly V[], text: string, place: string): V {
  const matches = [
    vms.filter(({ ref }) => ref === text),
    vms.filter(({ name }) => name === text),
    vms.filter(({ name }) => name.toLowerCase() === text.trim().toLowerCase()),
  ].find(found => found.length > 0)
  if (matches?.length === 1 && matches[0]) return matches[0]
  const message = matches
    ? `Several VMs are named "${text}". Specify one by its ID: ${matches.map(({ ref }) => ref).join(', ')}.`
    : `There is no VM "${text}" in ${place}.`
  throw new ApiError('invalid_request', message, { details: { field: 'vms' } })
}

/** A VM of an older wave is only known by its name. */
export const isSameVm = (member: Member, found: Pick<Member, 'name' | 'instanceUuid'>): boolean =>
  member.instanceUuid ? member.instanceUuid === found.instanceUuid : member.name === found.name

/** Whether copies may run at `now`, and when that changes. */
export function windowAt(window: WaveConfig['window'], now: number): { isOpen: boolean; until: number } {
  if (window === null) return { isOpen: true, until: Number.POSITIVE_INFINITY }
  const next = (time: string) => dueAround({ every: 'day', weekdays: [], time, timeZone: window.timeZone }, now).next
  const [opens, closes] = [next(window.from), next(window.to)]
  return { isOpen: closes < opens, until: Math.min(opens, closes) }
}

export interface Lane {
  waveId: string
  /** Identifies the ESXi host across sources. */
  esxiHost: string
  action: Request['action']
}

/** Copies and cutovers are counted apart, so that no cutover waits for a long copy. The way back never waits. */
export function hasFreeLane(wanted: Lane, taken: readonly Lane[], concurrency: number): boolean {
  const alike = taken.filter(({ action }) => action === wanted.action && action !== 'return')
  return (
    alike.filter(({ waveId }) => waveId === wanted.waveId).length < concurrency &&
    alike.filter(({ esxiHost }) => esxiHost === wanted.esxiHost).length < VMS_PER_ESXI_HOST
  )
}

export type WantedDisk = Pick<CopiedDisk, 'key' | 'uuid' | 'sizeBytes' | 'poolId'>

/** False when a disk was added, removed, replaced, resized or mapped to another pool. */
export const hasSameDisks = ({ disks }: Pick<Copy, 'disks'>, wanted: readonly WantedDisk[]): boolean =>
  disks.length === wanted.length &&
  disks.every((disk, at) =>
    (['key', 'uuid', 'sizeBytes', 'poolId'] as const).every(field => disk[field] === wanted[at]?.[field]),
  )

export const tracksChanges = ({ disks }: Copy): boolean => disks.every(({ changeId }) => changeId !== null)

export function statusOf({ cutover, copy, lastTest, hasReturned }: MemberState): WaveVm['status'] {
  if (cutover?.phase === 'complete') return 'cut-over'
  if (cutover) return cutover.streamed && cutover.phase !== 'preparing' ? 'streaming' : 'cutting-over'
  if (hasReturned) return 'returned'
  if (!copy?.completedAt) return 'planned'
  return lastTest && lastTest.status !== 'failed' ? 'tested' : 'copied'
}

/** The forecast from what is stored. The check before a cutover asks VMware. */
export function atCutover(
  { method }: WaveConfig,
  member: Member,
  { copy }: MemberState,
  hasSnapshots: boolean,
): WaveVm['atCutover'] {
  if (copy?.completedAt && copy.stamp !== null) return 'nothing'
  if (hasSnapshots) return 'everything'
  if (method === 'warm' && copy && tracksChanges(copy)) return 'changes'
  return method === 'instant' && member.hasFlatFiles ? 'stream' : 'everything'
}

export function statusOfWave(vms: readonly WaveVm[]): ImportWave['state']['status'] {
  if (vms.some(({ action }) => action !== null)) return 'running'
  if (vms.some(({ problem }) => problem !== null)) return 'failed'
  return vms.every(({ status }) => status === 'cut-over') ? 'complete' : 'idle'
}

const MOVED = 'This VM has moved to LimiQuantix. Do not power it on: use "Return to VMware" there.'

export const withoutMovedNote = (notes: string): string => notes.replace(`\n${MOVED}`, '').replace(MOVED, '')
export const withMovedNote = (notes: string): string => [withoutMovedNote(notes), MOVED].filter(Boolean).join('\n')

/** An interrupted cutover may have marked and disconnected the source, which the new VM must not inherit. */
export const asBeforeCutover = (vm: InventoryVm, cutover: Cutover | null): InventoryVm => ({
  ...vm,
  notes: withoutMovedNote(vm.notes),
  nics: vm.nics.map(nic => (cutover?.connectedKeys.includes(nic.key) ? { ...nic, startsConnected: true } : nic)),
})
