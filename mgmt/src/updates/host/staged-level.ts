import { HEAD_BYTES, sectionsOf } from '../../../../pxe/uki.ts'
import { FIRST_LEVEL } from '../../core/level/level.rules.ts'
import { readAt } from '../../system/files/files.ts'

const MAX_OS_RELEASE_BYTES = 64 * 1024

/**
 * The highest feature level that an update supports, from the os-release in its kernel image: versions of level 1
 * refuse a manifest with further fields. Undefined for a simulated update, which has no kernel image.
 */
export async function levelIn(kernel: string): Promise<number | undefined> {
  const head = await readAt(kernel, 0, HEAD_BYTES)
  const section = head.toString('latin1', 0, 2) === 'MZ' ? sectionsOf(head).get('.osrel') : undefined
  if (section === undefined) return undefined
  const text = await readAt(kernel, section.start, Math.min(section.bytes, MAX_OS_RELEASE_BYTES))
  return Number(/^LIMIQUANTIX_LEVEL="?(\d+)"?$/m.exec(text.toString())?.[1] ?? FIRST_LEVEL)
}
