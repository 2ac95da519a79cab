import type { BinPort } from '../storage/bin/bin.port.ts'

/** Makes the later deletions of a host final. */
export async function disableBin({ bin }: { bin: BinPort }): Promise<void> {
  await bin.settings.change({ hours: 0, exemptProjectIds: [] }, 0)
}
