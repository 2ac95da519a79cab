import { keyOf } from '../../core/kinds/keys.ts'
import { keyOfRecord, recordsIn } from '../../core/kinds/raw-records.ts'
import { pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import type { Entry } from '../../core/store/store.ts'
import { forcedQuorumRecord, type Version } from '../membership/forced-quorum.kind.ts'

/** A forced quorum splits the history of the store. These rules tell what each branch has changed since, without clocks. */

/** Everything in one copy of the store. */
export interface Content extends Version {
  readonly entries: readonly Entry[]
}

export function historyOf({ entries, generation, revision }: Content) {
  const entry = entries.find(({ key }) => key === keyOf(forcedQuorumRecord))
  const stored = tryParseStored(forcedQuorumRecord.schema, entry?.value)
  const forced = stored?.generation === generation ? stored : undefined
  return {
    forced,
    /** Entries up to this revision come from earlier generations. */
    inheritedUntil: (forced && entry?.createRevision) ?? 0,
    versions: [...(forced?.ancestors ?? []), { generation, revision }],
  }
}

export interface Branch {
  readonly generation: number
  readonly records: readonly RawRecord[]
  /** False if quorum was forced without a record of that, as from a recreated copy. Everything then counts as changed. */
  readonly isComparable: boolean
  /** Whether the other branch contains everything that has happened in this one. */
  readonly isBehind: boolean
  get(path: string): RawRecord | undefined
  /** False if the other branch is certain to have seen this version of the record. */
  hasChanged(record: RawRecord): boolean
  /** False if the other branch is certain to have seen any version of it. */
  hasCreated(record: RawRecord): boolean
  /** False if the host is certain to have taken part in this generation. */
  isAbsent(hostId: string): boolean
}

export function branchOf(content: Content, other: Content): Branch {
  const { generation } = content
  const { forced, inheritedUntil, versions } = historyOf(content)
  const seen = new Map(historyOf(other).versions.map(each => [each.generation, each.revision]))
  const isSeen = (version: Version) => version.revision <= (seen.get(version.generation) ?? -1)
  const isNew = (revision = Number.POSITIVE_INFINITY) =>
    revision > inheritedUntil ? !isSeen({ generation, revision }) : !forced?.ancestors.every(isSeen)
  const entries = new Map(content.entries.map(entry => [entry.key, entry]))
  const records = recordsIn(content.entries)
  const byPath = new Map(records.map(record => [pathOf(record), record]))
  return {
    generation,
    records,
    isComparable: versions.some(version => seen.has(version.generation)),
    isBehind: versions.every(isSeen),
    get: path => byPath.get(path),
    hasChanged: record => isNew(entries.get(keyOfRecord(record))?.revision),
    hasCreated: record => isNew(entries.get(keyOfRecord(record))?.createRevision),
    isAbsent: hostId => forced?.absentIds.includes(hostId) ?? true,
  }
}
