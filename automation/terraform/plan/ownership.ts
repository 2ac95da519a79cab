import { type Field, itemsOf, type Values } from '../../resources/model.ts'
import type { Device } from './device-pairing.ts'
import type { Memory } from './memory.ts'

/** Which devices and volumes of a VM are the resource's own (ADR 104). */

export const DEVICES = ['disks', 'nics']

export const nounOf = (key: string): string => (key === 'disks' ? 'disk' : 'network adapter')

/** For messages: `data (20 GiB)`, or the position in place of a name. */
export function labelOf({ name, sizeGiB, mac }: Values, index: number): string {
  const detail = sizeGiB ? `${sizeGiB} GiB` : mac
  return `${name ?? index + 1}${detail ? ` (${detail})` : ''}`
}

/** The volumes that the resource has created. Terraform drops the memory of a tainted resource, but not its state. */
export const ownVolumes = (state: Values, memory: Memory): string[] => [
  ...new Set([...memory.volumes, ...itemsOf(state.deletedWithVm).map(({ volumeId }) => String(volumeId))]),
]

/** The ids of the devices that the resource manages. An earlier provider only recorded which entries it had applied. */
export function managedIds(state: Values, { managed, configured }: Memory): string[] {
  const wasListed = (key: string, index: number) => !configured.includes(key) || configured.includes(`${key}.${index}`)
  const listed = (key: string) => itemsOf(state[key]).filter((_, index) => wasListed(key, index))
  return managed ?? DEVICES.flatMap(listed).map(({ id }) => String(id))
}

export const isManaged = (device: Values, state: Values, memory: Memory): boolean =>
  managedIds(state, memory).includes(String(device.id)) || memory.volumes.includes(String(device.volumeId))

/** The items of `disks` or `nics`, as their pairing needs them. */
export const devicesOf = ({ key, fields = [] }: Field, items: Values[], state: Values, memory: Memory): Device[] =>
  items.map((values, at) => ({
    values,
    configured: fields.map(each => each.key).filter(each => memory.configured.includes(`${key}.${at}.${each}`)),
    isForeign: !isManaged(values, state, memory),
  }))

/** The value of `deleted_with_vm`. */
export const deletedWithVm = (disks: unknown, volumes: string[], keepsVolumes: unknown): Values[] =>
  itemsOf(keepsVolumes ? [] : disks)
    .filter(({ volumeId }) => volumes.includes(String(volumeId)))
    .map(({ name = null, volumeId }) => ({ name, volumeId }))
