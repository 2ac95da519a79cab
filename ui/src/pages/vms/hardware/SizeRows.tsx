import type { Vm } from '../../../../../mgmt/api-types.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { formatMiB, plural } from '../../../util/units.ts'
import { memoryMiB, memoryOf, wholeNumber } from '../create/draft.ts'
import { CPU_PROBLEM, MEMORY_PROBLEM } from '../create/validate.ts'
import { MemoryInput } from '../SizeFields.tsx'
import { hasCurrentMaximum } from '../vm-state.ts'
import { SettingRow } from './SettingRow.tsx'

const MAXIMUM_HINT = 'The VM can grow to this value without a restart. Changing the maximum requires a restart.'

export function CpuRow({ vm }: { vm: Tagged<Vm> }) {
  const { cpus, maxCpus = cpus } = vm.config
  return (
    <SettingRow
      vm={vm}
      label="CPU"
      value={
        <>
          {plural(cpus, 'CPU')}{' '}
          {maxCpus > cpus && vm.config.hardwareVirtualisation && hasCurrentMaximum(vm, 'CPUs') && (
            <span className="text-ink-3">up to {maxCpus} without a restart</span>
          )}
        </>
      }
      draft={({ cpus, maxCpus = cpus }) => ({ cpus: String(cpus), maximum: String(maxCpus) })}
      fields={(draft, set) => (
        <div className="grid gap-4 sm:grid-cols-2">
          <Field label="CPUs">
            <Input inputMode="numeric" value={draft.cpus} onChange={event => set({ cpus: event.target.value })} />
          </Field>
          <Field label="Maximum" hint={MAXIMUM_HINT}>
            <Input inputMode="numeric" value={draft.maximum} onChange={event => set({ maximum: event.target.value })} />
          </Field>
        </div>
      )}
      change={(draft, { cpus, maxCpus = cpus }) => {
        const [wanted, maximum] = [wholeNumber(draft.cpus), wholeNumber(draft.maximum)]
        if (!isWithin(wanted, LIMITS.cpus) || !isWithin(maximum, LIMITS.cpus)) return CPU_PROBLEM
        return maximum === maxCpus ? { cpus: wanted } : { cpus: wanted, maxCpus: Math.max(wanted, maximum) }
      }}
    />
  )
}

export function MemoryRow({ vm }: { vm: Tagged<Vm> }) {
  const { memoryMiB: current, maxMemoryMiB = current } = vm.config
  return (
    <SettingRow
      vm={vm}
      label="Memory"
      value={
        <>
          {formatMiB(current)}{' '}
          {maxMemoryMiB > current && hasCurrentMaximum(vm, 'memory') && (
            <span className="text-ink-3">up to {formatMiB(maxMemoryMiB)} without a restart</span>
          )}
        </>
      }
      draft={({ memoryMiB, maxMemoryMiB = memoryMiB }) => ({
        memory: memoryOf(memoryMiB),
        maximum: memoryOf(maxMemoryMiB),
      })}
      fields={(draft, set) => (
        <div className="grid gap-4 sm:grid-cols-2">
          <Field label="Memory">
            <MemoryInput label="Unit of memory" value={draft.memory} onChange={memory => set({ memory })} />
          </Field>
          <Field label="Maximum" hint={MAXIMUM_HINT}>
            <MemoryInput label="Unit of the maximum" value={draft.maximum} onChange={maximum => set({ maximum })} />
          </Field>
        </div>
      )}
      change={(draft, { memoryMiB: current, maxMemoryMiB = current }) => {
        const [wanted, maximum] = [memoryMiB(draft.memory), memoryMiB(draft.maximum)]
        if (!isWithin(wanted, LIMITS.memoryMiB) || !isWithin(maximum, LIMITS.memoryMiB)) return MEMORY_PROBLEM
        return maximum === maxMemoryMiB
          ? { memoryMiB: wanted }
          : { memoryMiB: wanted, maxMemoryMiB: Math.max(wanted, maximum) }
      }}
    />
  )
}

export function MinimumMemoryRow({ vm }: { vm: Tagged<Vm> }) {
  const { minMemoryMiB } = vm.config
  return (
    <SettingRow
      vm={vm}
      label="Minimum memory"
      value={minMemoryMiB ? formatMiB(minMemoryMiB) : 'Automatic'}
      draft={({ minMemoryMiB, memoryMiB }) => ({
        isSet: Boolean(minMemoryMiB),
        minimum: memoryOf(minMemoryMiB ?? memoryMiB),
      })}
      fields={(draft, set) => (
        <>
          <Checkbox
            label="Guarantee a minimum"
            hint="It is never overcommitted, and ballooning leaves it to the guest. Otherwise the memory limit decides."
            checked={draft.isSet}
            onChange={isSet => set({ isSet })}
          />
          {draft.isSet && (
            <Field label="Minimum">
              <MemoryInput label="Unit of the minimum" value={draft.minimum} onChange={minimum => set({ minimum })} />
            </Field>
          )}
        </>
      )}
      change={({ isSet, minimum }) => {
        if (!isSet) return { minMemoryMiB: null }
        return isWithin(memoryMiB(minimum), LIMITS.memoryMiB) ? { minMemoryMiB: memoryMiB(minimum) } : MEMORY_PROBLEM
      }}
    />
  )
}
