import { attribute, type El, el, elements, find } from '../../core/lib/xml.ts'
import { formatVlanIds, type PortVlan, vlanIdsOf } from '../../network/vlan.rules.ts'

/** libvirt has no ranges: a trunk lists each of its VLANs. */
export function vlanElement(vlan: PortVlan): El | null {
  if (vlan === null) return null
  if (typeof vlan === 'number') return el('vlan', {}, el('tag', { id: vlan }))
  return el('vlan', { trunk: 'yes' }, ...vlanIdsOf(vlan).map(id => el('tag', { id })))
}

export function vlanIn(device: El): PortVlan {
  const vlan = find(device, 'vlan')
  const ids = elements(vlan, 'tag').map(tag => Number(attribute(tag, 'id')))
  return attribute(vlan, 'trunk') === 'yes' ? formatVlanIds(ids) : (ids[0] ?? null)
}
