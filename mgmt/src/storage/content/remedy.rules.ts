import type { FileContent } from './content.rules.ts'
import type { ForeignDisk } from './foreign-disk.rules.ts'

/** A conversion that makes a file usable. */
export type Remedy = { how: 'unpack' | 'pad' } | { how: 'convert'; format: ForeignDisk['format'] | 'qcow2' }

/** The conversion that a file with this content needs first; undefined when it can be used, or is refused, as it is. */
export function remedyFor(content: FileContent): Remedy | undefined {
  if ('refusal' in content || content.kind === 'iso') return undefined
  if (content.kind === 'compressed') return { how: 'unpack' }
  if (content.format === 'raw') return content.needsPadding && { how: 'pad' }
  if (content.format === 'qcow2' && content.refersToOtherFiles) return undefined
  // A qcow2 file too: only the sandbox reads the tables that a user wrote, and the image gets new ones.
  return { how: 'convert', format: content.format }
}
