/** An online pool of this host that stores files, and takes new ones. */
export interface ScratchCandidate {
  id: string
  usableBytes: number
  isBuiltIn: boolean
  isEncrypted: boolean
}

/**
 * The pool for a temporary copy of a volume: the first with enough space of the volume's own pool, the built-in one, and
 * the others by free space. Without one, it is the one with the most: `neededBytes` is only an upper bound. Encrypted data
 * only goes to encrypted pools.
 */
export function chooseScratchPool(
  candidates: readonly ScratchCandidate[],
  own: Pick<ScratchCandidate, 'id' | 'isEncrypted'>,
  neededBytes: number,
): string | undefined {
  const allowed = candidates.filter(pool => !own.isEncrypted || pool.isEncrypted)
  const bySpace = allowed.toSorted((a, b) => b.usableBytes - a.usableBytes)
  const preferred = [
    ...allowed.filter(({ id }) => id === own.id),
    ...allowed.filter(pool => pool.isBuiltIn),
    ...bySpace,
  ]
  return (preferred.find(pool => pool.usableBytes >= neededBytes) ?? bySpace[0])?.id
}
