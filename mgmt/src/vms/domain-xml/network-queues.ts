import { attribute, type El, el, elements, find, put } from '../../core/lib/xml.ts'
import { recordedOptions } from './recorded-options.ts'
import { alias, aliasOf } from './spec.ts'

/** Gives a virtio adapter the queues of the domain `root`. Returns the adapter. */
export function withQueues(root: El, nic: El): El {
  if (attribute(find(nic, 'model'), 'type') !== 'virtio') return nic
  const { networkQueues } = recordedOptions(root)
  const driver = find(nic, 'driver') ?? el('driver')
  if (networkQueues === 1) Reflect.deleteProperty(driver.attributes, 'queues')
  else put(nic, { ...driver, attributes: { ...driver.attributes, queues: String(networkQueues) } })
  return nic
}

/** QEMU's 256 packets overflow in a burst. Only for running VMs, because the guest sees it. Returns the adapter. */
export function withReceiveRing(nic: El): El {
  if (attribute(find(nic, 'model'), 'type') !== 'virtio') return nic
  const driver = find(nic, 'driver') ?? el('driver')
  driver.attributes.rx_queue_size ??= '1024'
  put(nic, driver)
  return nic
}

export const ourNics = (root: El): El[] =>
  elements(find(root, 'devices'), 'interface').filter(nic => aliasOf(nic).startsWith(alias.nic('')))

export function setNetworkQueues(root: El): void {
  for (const nic of ourNics(root)) withQueues(root, nic)
}
