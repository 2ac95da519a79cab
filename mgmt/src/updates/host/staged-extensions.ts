import type { ExtensionName } from '../../host/extensions/extension.schema.ts'
import { HEAD_BYTES, parseExtensionHead } from '../../host/extensions/extension-file.schema.ts'
import { veritySizes } from '../../system/disks/verity.parse.ts'
import { readAt } from '../../system/files/files.ts'

const VERITY_HEAD = 512

/**
 * The system extensions of an update, from its files. They are behind the root file system in the same part, because
 * versions that know nothing of them refuse an update with further parts.
 */
export async function extensionsIn(root: string, verity: string): Promise<ExtensionName[]> {
  const hashes = await readAt(verity, 0, VERITY_HEAD)
  // Simulated updates have no file system in them.
  if (!hashes.toString('latin1').startsWith('verity')) return []
  const head = parseExtensionHead(await readAt(root, veritySizes(hashes).dataBytes, HEAD_BYTES))
  return head === undefined ? [] : [head.name]
}
