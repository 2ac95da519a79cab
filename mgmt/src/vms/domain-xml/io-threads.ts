import { attribute, type El, el, elements, find, put, remove, text } from '../../core/lib/xml.ts'
import { alias, aliasOf } from './spec.ts'

/**
 * Virtio disks share dedicated I/O threads. Otherwise each request goes through QEMU's main loop, which also serves the
 * display, the monitor and all other devices. QEMU gives such a disk a queue for each CPU, and spreads the queues over
 * the threads.
 */

export const ioThreadsElement = (count: number): El => el('iothreads', {}, String(count))

const numbered = (count: number) => Array.from({ length: count }, (_, index) => String(index + 1))

/** Definitions of earlier versions have none, and those that other tools have numbered differently are not used. */
export function ioThreadsIn(root: El): string[] {
  const ids = elements(find(root, 'iothreadids'), 'iothread').flatMap(thread => attribute(thread, 'id') ?? [])
  if (ids.length === 0) return numbered(Number(text(find(root, 'iothreads')) ?? 0))
  return ids.includes('1') ? ids : []
}

function assign(driver: El, threads: readonly string[]): void {
  Reflect.deleteProperty(driver.attributes, 'iothread')
  remove(driver, child => child.name === 'iothreads')
  const [first, second] = threads
  if (second !== undefined) driver.children.push(el('iothreads', {}, ...threads.map(id => el('iothread', { id }))))
  else if (first !== undefined) driver.attributes.iothread = first
}

const isVirtio = (disk: El) => attribute(find(disk, 'target'), 'bus') === 'virtio'

/** Assigns a new disk to the threads of the domain `root`, if its bus supports that. Returns the disk. */
export function onIoThreads(root: El, disk: El): El {
  const driver = find(disk, 'driver')
  if (driver !== undefined && isVirtio(disk)) assign(driver, ioThreadsIn(root))
  return disk
}

/** The drivers of our devices with disk queues: virtio disks, and the VirtIO SCSI controller, which may get one now. */
export function diskQueueDrivers(root: El): El[] {
  const devices = find(root, 'devices')
  const disks = elements(devices, 'disk').filter(disk => isVirtio(disk) && aliasOf(disk).startsWith(alias.disk('')))
  const controllers = elements(devices, 'controller').filter(each => attribute(each, 'model') === 'virtio-scsi')
  for (const controller of controllers) if (find(controller, 'driver') === undefined) put(controller, el('driver'))
  return [...disks, ...controllers].flatMap(device => find(device, 'driver') ?? [])
}

export function setIoThreads(root: El, count: number): void {
  put(root, ioThreadsElement(count))
  remove(root, child => child.name === 'iothreadids')
  for (const driver of diskQueueDrivers(root)) assign(driver, numbered(count))
}
