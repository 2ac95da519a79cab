import { BUSES, NIC_MODELS } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import type { VmDisk, VmNic } from '../vm-api.ts'

const NOTES: Partial<Record<VmDisk['bus'] | VmNic['model'], string>> = {
  virtio: 'fastest',
  sata: 'any guest',
  e1000e: 'any guest',
}

const optionsOf = <Value extends keyof typeof NOTES>(table: Record<Value, { label: string }>) =>
  (Object.keys(table) as Value[]).map(value => ({
    value,
    label: NOTES[value] === undefined ? table[value].label : `${table[value].label} (${NOTES[value]})`,
  }))

export const BUS_OPTIONS = optionsOf(BUSES)
export const MODEL_OPTIONS = optionsOf(NIC_MODELS)

/** What a user should know before choosing a bus. */
export const busHint = (bus: VmDisk['bus']): string | undefined =>
  bus === 'nvme'
    ? 'A VM with an NVMe disk cannot be live-migrated, and its snapshots cannot include memory.'
    : undefined
