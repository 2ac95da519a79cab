import type { DiskSource } from '../../../backups/repository.port.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import { NbdClient } from '../../../system/nbd/client.ts'
import { STATE } from '../../../system/nbd/wire.ts'

/** For each response: a larger disk needs more of them. */
const SILENCE_MS = 300_000

/** What an exported bitmap has recorded. */
export async function dirtyRanges({ socket, exportName, bitmap }: DiskSource): Promise<ByteRange[]> {
  const stalled = new AbortController()
  using silence = setTimeout(() => stalled.abort(), SILENCE_MS)
  const client = await NbdClient.open(socket, exportName, `qemu:dirty-bitmap:${bitmap}`, stalled.signal)
  try {
    if (!client.hasContext) throw new Error(`the export ${exportName} lacks the bitmap ${bitmap}`)
    const ranges: ByteRange[] = []
    for await (const extent of client.extents(0, client.sizeBytes)) {
      silence.refresh()
      if (extent.flags & STATE.dirty) ranges.push(extent)
    }
    return ranges
  } finally {
    client.close()
  }
}
