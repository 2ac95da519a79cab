import { attribute, type El, elements, find, parseXml } from '../../core/lib/xml.ts'
import { pathOf } from './source.ts'

/** Target names (`vda`) of a domain's disks, by the path of the file and by alias. */
export function targetsOf(xml: string): Map<string, string> {
  const entries = elements(find(parseXml(xml), 'devices'), 'disk').flatMap(disk => {
    const target = attribute(find(disk, 'target'), 'dev')
    const keys = [pathOf(disk), attribute(find(disk, 'alias'), 'name')]
    return target === undefined ? [] : keys.flatMap(key => (key === undefined ? [] : [[key, target] as const]))
  })
  return new Map(entries)
}

/** A disk of a running domain with all files that QEMU has open for it. */
export interface OpenDisk {
  target: string
  /** Each is the backing file of the one before. */
  files: string[]
  /** The target of a block job that copies the disk, or commits its top file. */
  mirror: string | undefined
  /** The job is ready, and waits for the pivot. */
  hasCaughtUp: boolean
}

function* filesOf(element: El | undefined): Generator<string> {
  for (let at = element; at !== undefined; at = find(at, 'backingStore')) {
    const file = pathOf(at)
    if (file !== undefined) yield file
  }
}

export function openDisks(xml: string): OpenDisk[] {
  return elements(find(parseXml(xml), 'devices'), 'disk').map(disk => ({
    target: attribute(find(disk, 'target'), 'dev') ?? '',
    files: [...filesOf(disk)],
    mirror: pathOf(find(disk, 'mirror')),
    hasCaughtUp: attribute(find(disk, 'mirror'), 'ready') === 'yes',
  }))
}
