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

export function setNetworkQueues(root: El): void {
  for (const nic of elements(find(root, 'devices'), 'interface'))
    if (aliasOf(nic).startsWith(alias.nic(''))) withQueues(root, nic)
}
