import { attribute, type El, elements, find, remove } from '../../core/lib/xml.ts'

/**
 * A live migration gives the guest a new QEMU process, whose age is not its uptime. So the start time travels in the
 * metadata of the running domain, which libvirt discards when the VM stops.
 */
const NAMESPACE = 'https://limiquantix.org/xmlns/run/1'

const isStartTime = (element: El) => Object.values(element.attributes).includes(NAMESPACE)

export const startTimeMetadata = (at: number) => ({ uri: NAMESPACE, key: 'lqxrun', xml: `<started at="${at}"/>` })

/** Unix milliseconds; undefined before the first live migration. */
export const startTimeIn = (root: El): number | undefined =>
  Number(attribute(elements(find(root, 'metadata')).find(isStartTime), 'at')) || undefined

export function removeStartTime(root: El): void {
  const metadata = find(root, 'metadata')
  if (metadata !== undefined) remove(metadata, isStartTime)
}
