import { type Field, fieldOf, type Mark } from '../../core/api/field-marks.ts'
import { type VmConfig, VmUpdate } from '../../model/vms/vm.schema.ts'

/**
 * What members cannot set in a change of a VM, they cannot get from a copy of its settings either. The marks of
 * `VmUpdate` decide. Pure.
 */

const fieldsIn = (field: Field | undefined) => field?.shapes[0]?.fields ?? new Map<string, Field>()
const VM_FIELDS = fieldsIn(fieldOf(VmUpdate))
const CLOSED: Mark = { setBy: 'administrators' }
const CEILING: Mark = { ...CLOSED, restricts: () => true }

/** A setting without a mark is closed. */
const markOf = (key: string): Mark => (key === 'cpuLimitCeiling' ? CEILING : (VM_FIELDS.get(key)?.mark ?? CLOSED))
/** Devices are stored with keys that no request has, which stand for their bus or model. */
const markOfDevice = (list: 'disks' | 'nics') => (key: string) => fieldsIn(VM_FIELDS.get(list)).get(key)?.mark

const isRestricted = (mark: Mark | undefined) => mark?.setBy === 'administrators' || mark?.lowest !== undefined

function withRestrictedOf<T extends object>(former: T, current: object, mark: (key: string) => Mark | undefined): T {
  const part = (settings: object, restricted: boolean) =>
    Object.entries(settings).filter(([key]) => isRestricted(mark(key)) === restricted)
  return Object.fromEntries([...part(former, false), ...part(current, true)]) as T
}

function withoutGranted<T extends object>(settings: T, mark: (key: string) => Mark | undefined): T {
  const isKept = ([key, value]: [string, unknown]) => {
    const { setBy, restricts } = mark(key) ?? {}
    return setBy !== 'administrators' || restricts?.(value)
  }
  return Object.fromEntries(Object.entries(settings).filter(isKept)) as T
}

/** The settings of a snapshot or a backup, with the limits and the administrators' settings that the VM has now. */
export function withCurrentRestrictions(former: VmConfig, current: VmConfig): VmConfig {
  const devices = <D extends { id: string }>(list: 'disks' | 'nics', before: readonly D[], now: readonly D[]) =>
    before.map(device => {
      const same = now.find(({ id }) => id === device.id)
      return same ? withRestrictedOf(device, same, markOfDevice(list)) : withoutGranted(device, markOfDevice(list))
    })
  return {
    ...withRestrictedOf(former, current, markOf),
    disks: devices('disks', former.disks, current.disks),
    nics: devices('nics', former.nics, current.nics),
  }
}

/** The settings for a member's copy of a VM: what an administrator has granted stays with the source. */
export const withoutPrivileges = (config: VmConfig): VmConfig => ({
  ...withoutGranted(config, markOf),
  disks: config.disks.map(disk => withoutGranted(disk, markOfDevice('disks'))),
  nics: config.nics.map(nic => withoutGranted(nic, markOfDevice('nics'))),
})

export const isClosed = (setting: string): boolean => markOf(setting).setBy === 'administrators'
