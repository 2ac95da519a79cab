import { join } from 'node:path'
import * as files from '../../system/files/files.ts'
import { type Claim, claimsIn, textOf } from './claim.rules.ts'
import type { ClaimChange, ClaimDriver } from './pool-claims.port.ts'

export const CLAIMS_FOLDER = '.limiquantix-holders'

/**
 * A claim is the name of an empty file. Renaming it needs no free space and no lock, and fails for the second of two
 * hosts. `requireMounted` keeps an empty mount point from being taken for a pool without claims.
 */
export function claimFiles(root: string, requireMounted = async () => {}): ClaimDriver {
  const folder = join(root, CLAIMS_FOLDER)
  const pathOf = (claim: Claim) => join(folder, textOf(claim))
  const list = async () => {
    await requireMounted()
    return claimsIn(await files.listNames(folder))
  }

  const apply = async ({ from, to }: ClaimChange) => {
    const [first, ...others] = from
    const isAmong = to !== undefined && from.some(each => textOf(each) === textOf(to))
    if (to !== undefined && !isAmong) {
      if (first === undefined) await files.setLength(pathOf(to), 0, 'w')
      else await files.moveEmpty(pathOf(first), pathOf(to))
    }
    for (const each of to === undefined || isAmong ? from : others)
      if (to === undefined || textOf(each) !== textOf(to)) await files.remove(pathOf(each))
  }

  /** A first claim has no file to rename, so whoever finds a second one next to its own withdraws. */
  const withdrawContested = async (created: readonly Claim[]) => {
    const byVolume = Map.groupBy(await list(), ({ volumeId }) => volumeId)
    const contested = created.filter(({ volumeId }) => (byVolume.get(volumeId)?.length ?? 0) > 1)
    for (const claim of contested) await files.remove(pathOf(claim))
    return contested.length > 0
  }

  return {
    list,
    async replace(changes) {
      await requireMounted()
      const created = changes.flatMap(({ from, to }) => (from.length === 0 && to) || [])
      let outcome: 'written' | 'outdated' | 'blocked' = 'written'
      try {
        if (created.length > 0) await files.makeDirectory(folder, 0o755)
        // Renames come first, because they also succeed in a full pool.
        for (const change of changes.toSorted((a, b) => b.from.length - a.from.length)) await apply(change)
        await files.sync(folder)
      } catch (error) {
        if (!files.isNoSpace(error) && !files.isMissing(error)) throw error
        outcome = files.isMissing(error) ? 'outdated' : 'blocked'
      }
      return created.length > 0 && (await withdrawContested(created)) ? 'outdated' : outcome
    },
  }
}
