import type { SourceStatus } from '../sources/source.driver.ts'
import type { Cutover } from './wave.kind.ts'

/** What VMware's reports say about the data of a source that is off. */

/** A disk has this ID before its first write. In real inventories, some disks with an installed system still have it. */
const INITIAL_ID = /^$|fffffff[ef]$/i

/** Whether the content IDs can be expected to show a change. */
export const hasTellingIds = ({ contentIds }: SourceStatus): boolean =>
  contentIds.every(([id = '']) => !INITIAL_ID.test(id))

export const hasSnapshots = ({ contentIds }: SourceStatus): boolean => contentIds.some(files => files.length > 1)

export const baseIdsOf = ({ contentIds }: SourceStatus): string[] => contentIds.map(files => files.at(-1) ?? '')

export const hasSameContent = (before: SourceStatus, now: SourceStatus): boolean =>
  before.contentIds.map(([id]) => id).join() === now.contentIds.map(([id]) => id).join()

/** A wrong "no" stops a guest, so edits, snapshots and moves to another datastore do not count as changes. */
export function mayStream({ stamp, content }: Cutover, now: SourceStatus): boolean {
  if (now.power !== 'off' || stamp === null) return false
  const ids = baseIdsOf(now)
  return stamp === now.baseStamp || content?.ids.every((id, at) => !id || !ids[at] || id === ids[at]) === true
}
