const SECTOR = 512
const RUN = /^<(same|different|left_only|right_only) begin="(\d+)" length="(\d+)"\s*\/>$/

/** The ranges that differ, in bytes. Throws for anything unexpected, because a skipped line would mean "unchanged". */
export function parseDelta(xml: string): { offset: number; length: number }[] {
  const [, sectors, body] =
    /^<superblock [^>]*data_block_size="(\d+)"[^>]*>\s*<diff [^>]*>(.*)<\/diff>\s*<\/superblock>\s*$/s.exec(xml) ?? []
  if (body === undefined) throw new Error('the output of thin_delta is incomplete')
  const blockBytes = Number(sectors) * SECTOR
  const ranges = []
  for (const [line] of body.matchAll(/\S.*/g)) {
    const [, kind, begin, length] = RUN.exec(line) ?? []
    if (kind === undefined) throw new Error(`unexpected output of thin_delta: ${line}`)
    if (kind !== 'same') ranges.push({ offset: Number(begin) * blockBytes, length: Number(length) * blockBytes })
  }
  return ranges
}
