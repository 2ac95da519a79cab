import { attribute, type El, el, elements, find, text } from './el.ts'

/**
 * Virtio disks share a dedicated I/O thread. Otherwise each request goes through QEMU's main loop, which also serves
 * the display, the monitor and all other devices.
 */
const THREAD = '1'

export const diskThreadElement = (): El => el('iothreads', {}, '1')

/** Definitions of earlier versions have none, and other tools may have numbered theirs differently. */
function hasThread(root: El): boolean {
  const ids = elements(find(root, 'iothreadids'), 'iothread').map(thread => attribute(thread, 'id'))
  return ids.length > 0 ? ids.includes(THREAD) : Number(text(find(root, 'iothreads'))) > 0
}

/** Assigns a new disk to that thread, if its bus supports that and the domain `root` has the thread. Returns the disk. */
export function onDiskThread(root: El, disk: El): El {
  const driver = find(disk, 'driver')
  if (driver !== undefined && attribute(find(disk, 'target'), 'bus') === 'virtio' && hasThread(root))
    driver.attributes.iothread = THREAD
  return disk
}
