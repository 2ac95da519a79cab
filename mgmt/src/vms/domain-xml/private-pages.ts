import { type El, el, find, put } from '../../core/lib/xml.ts'

/** Closes all memory of a VM to KSM. Its host opens that of a trusted VM when it needs to (ADR 208). */
export function keepPagesPrivate(root: El): void {
  const backing = find(root, 'memoryBacking') ?? el('memoryBacking')
  put(backing, el('nosharepages'))
  put(root, backing)
}
