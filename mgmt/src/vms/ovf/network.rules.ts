import { attribute, type El, elements, find } from '../../core/lib/xml.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { NicModel } from '../../model/vms/devices.schema.ts'
import { macFrom, refused, type SourceModel, type SourceNic, vmwareModel, vmwareSlot } from '../import/source.rules.ts'
import { isTrue } from './envelope.rules.ts'
import { type Item, TYPES } from './items.rules.ts'

/** The network adapters of an OVF. */

const OTHER_MODELS: readonly [RegExp, SourceModel][] = [
  [/virtio/i, 'virtio'],
  [/^825/, 'e1000'],
  // oVirt writes numbers.
  [/^3$/, 'virtio'],
  [/^2$/, 'e1000'],
  [/^11$/, 'e1000e'],
  [/^$/, 'unknown'],
]

function modelOf({ attributes }: Item, subtype: string): Pick<SourceNic, 'model' | 'modelLabel'> {
  const model = NicModel.safeParse(attributes.model).data ?? OTHER_MODELS.find(([name]) => name.test(subtype))?.[1]
  // oVirt's PCI passthrough.
  return model === undefined ? vmwareModel(subtype === '5' ? 'sriov' : subtype) : { model }
}

/** VirtualBox names only the kind of network, such as "Bridged"; its own section says which one it is. */
function detailOf({ values }: Item, virtualBox: El | undefined): string | undefined {
  const attachment = elements(virtualBox).find(each => attribute(each, 'name'))
  const vlan = values.get('defaultportvid') ?? values.get('portvid')
  return attribute(attachment, 'name') ?? (vlan && `VLAN ${vlan}`)
}

export function nicsOf(system: El, items: readonly Item[], setting: (key: string) => string | undefined): SourceNic[] {
  const nics = items.filter(({ type }) => type === TYPES.nic)
  if (nics.length > LIMITS.nics.max) throw refused(`This VM has more than ${LIMITS.nics.max} network adapters.`)
  const adapters = elements(find(system, 'Machine', 'Hardware', 'Network'), 'Adapter').filter(adapter =>
    isTrue(attribute(adapter, 'enabled')),
  )
  return nics.map((item, index) => {
    const { values, attributes } = item
    const virtualBox = adapters[index]
    const macs = [
      attributes.mac,
      values.get('address'),
      values.get('macaddress'),
      attribute(virtualBox, 'MACAddress'),
      setting(`ethernet${index}.address`),
      setting(`ethernet${index}.generatedaddress`),
    ]
    const links = [values.get('automaticallocation') ?? values.get('linked'), attribute(virtualBox, 'cable')]
    return {
      network: values.get('connection') ?? '',
      networkDetail: detailOf(item, virtualBox),
      ...modelOf(item, attribute(virtualBox, 'type') ?? values.get('resourcesubtype') ?? ''),
      mac: macs.map(macFrom).find(Boolean),
      connected: !links.some(link => /^(false|0)$/i.test(link ?? '')),
      pciSlot: vmwareSlot(
        attributes.pciSlot ?? item.settings.get('slotInfo.pciSlotNumber') ?? setting(`ethernet${index}.pcislotnumber`),
      ),
    }
  })
}
