import { isBlockDevice } from '../../core/lib/block-device.ts'
import { attribute, type El, el, find, put, remove } from '../../core/lib/xml.ts'

/** Where a disk has its content: libvirt distinguishes files and block devices. */

export const diskType = (path: string | null): 'block' | 'file' =>
  path !== null && isBlockDevice(path) ? 'block' : 'file'

export const sourceElement = (path: string): El => el('source', isBlockDevice(path) ? { dev: path } : { file: path })

/** The path in the `<source>` of a disk, or of one of its backing files. */
export function pathOf(device: El | undefined): string | undefined {
  const source = find(device, 'source')
  return attribute(source, 'file') ?? attribute(source, 'dev')
}

/** Replaces the source together with what libvirt recorded about it (its index); null leaves the device without one. */
export function setSource(device: El, path: string | null): void {
  if ((pathOf(device) ?? null) === path) return
  remove(device, child => child.name === 'source')
  device.attributes.type = diskType(path)
  if (path !== null) put(device, sourceElement(path))
}
