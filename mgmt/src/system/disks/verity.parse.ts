/** Content of a dm-verity superblock (cryptsetup's format, version 1). */
export interface VeritySizes {
  /** Protected bytes of the data device; the partition may be larger. */
  dataBytes: number
  /** Bytes of the hash device, including the superblock. */
  hashBytes: number
}

const DIGESTS: Record<string, number> = { sha256: 32, sha512: 64 }

/** Actual sizes of data and hashes, from the first 512 bytes of the hash device. */
export function veritySizes(head: Buffer): VeritySizes {
  if (head.length < 512 || head.toString('latin1', 0, 8) !== 'verity\0\0') throw new Error('no verity hashes found')
  const algorithm = head.toString('latin1', 32, 64).replace(/\0.*$/s, '')
  const digest = DIGESTS[algorithm]
  if (digest === undefined) throw new Error('the verity hashes are of an unknown kind')
  const [dataBlock, hashBlock] = [head.readUInt32LE(64), head.readUInt32LE(68)]
  const blocks = Number(head.readBigUInt64LE(72))
  if (dataBlock < 512 || hashBlock < 512 || !Number.isSafeInteger(blocks * dataBlock)) {
    throw new Error('the verity superblock is damaged')
  }
  let hashBlocks = 1
  for (let level = blocks; level > 1;) {
    level = Math.ceil(level / Math.floor(hashBlock / digest))
    hashBlocks += level
  }
  return { dataBytes: blocks * dataBlock, hashBytes: hashBlocks * hashBlock }
}
