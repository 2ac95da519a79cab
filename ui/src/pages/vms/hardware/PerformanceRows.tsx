import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNotThisLayout } from '../../../../../mgmt/src/model/hardware/cpu-layout.rules.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { presetIo } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import { NESTING_CHOICES, withPresets } from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { plural } from '../../../util/units.ts'
import { wholeNumber } from '../create/draft.ts'
import { SettingRow } from './SettingRow.tsx'

/** Settings for large VMs, and for those that run a hypervisor. */
export function PerformanceRows({ vm }: { vm: Tagged<Vm> }) {
  const { pinnedCpus, hugePages, nestedVirtualisation, networkQueues, ioThreads } = withPresets(vm.config)
  const recommended = withPresets(presetIo(vm.config))
  return (
    <>
      <SettingRow
        vm={vm}
        label="CPU pinning"
        value={pinnedCpus === '' ? 'None' : `Host CPUs ${pinnedCpus}`}
        draft={({ pinnedCpus }) => ({ pinnedCpus })}
        fields={(draft, set) => (
          <>
            <Field
              label="Host CPUs"
              hint="One for each CPU of the VM, such as 4-7,20-23. Leave it empty to use any. The VM can only migrate or fail over to hosts that have these CPUs."
            >
              <Input value={draft.pinnedCpus} onChange={event => set({ pinnedCpus: event.target.value })} />
            </Field>
            <HostNodes vm={vm} />
          </>
        )}
        change={draft => whyNotThisLayout({ ...vm.config, ...draft })?.reason ?? draft}
      />
      <SettingRow
        vm={vm}
        label="Huge pages"
        value={hugePages ? 'Reserved' : 'When available'}
        draft={({ hugePages }) => ({ hugePages })}
        fields={(draft, set) => (
          <Switch
            label="Reserve huge pages"
            hint="Allocates all memory in 2 MiB pages when the VM starts. Other VMs cannot use what the guest leaves free."
            checked={draft.hugePages}
            onChange={value => set({ hugePages: value })}
          />
        )}
        change={draft => draft}
      />
      <SettingRow
        vm={vm}
        label="Parallel I/O"
        value={`${plural(networkQueues, 'network queue')}, ${plural(ioThreads, 'I/O thread')}`}
        draft={({ networkQueues, ioThreads }) => ({ queues: String(networkQueues), threads: String(ioThreads) })}
        fields={(draft, set) => (
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Network queues" hint={`For each VirtIO adapter. Recommended: ${recommended.networkQueues}.`}>
              <Input inputMode="numeric" value={draft.queues} onChange={event => set({ queues: event.target.value })} />
            </Field>
            <Field label="I/O threads" hint={`Shared by the VirtIO disks. Recommended: ${recommended.ioThreads}.`}>
              <Input
                inputMode="numeric"
                value={draft.threads}
                onChange={event => set({ threads: event.target.value })}
              />
            </Field>
          </div>
        )}
        change={draft => {
          const [queues, threads] = [wholeNumber(draft.queues), wholeNumber(draft.threads)]
          if (!isWithin(queues, { min: 1, max: LIMITS.networkQueues }))
            return `Use 1 to ${LIMITS.networkQueues} network queues.`
          if (!isWithin(threads, { min: 1, max: LIMITS.ioThreads })) return `Use 1 to ${LIMITS.ioThreads} I/O threads.`
          return { networkQueues: queues, ioThreads: threads }
        }}
      />
      <SettingRow
        vm={vm}
        label="Nested virtualisation"
        value={NESTING_CHOICES.find(({ value }) => value === nestedVirtualisation)?.label}
        draft={({ nestedVirtualisation }) => ({ nestedVirtualisation })}
        fields={(draft, set) => (
          <Field label="Nested virtualisation" hint="Gives the guest VT-x or AMD-V, which a hypervisor in it requires.">
            <Select
              options={NESTING_CHOICES}
              value={draft.nestedVirtualisation}
              onChange={value => set({ nestedVirtualisation: value })}
            />
          </Field>
        )}
        change={draft => draft}
      />
    </>
  )
}

function HostNodes({ vm }: { vm: Vm }) {
  const { hostId, hostName } = vm.state
  const nodes = useQuery(queries.hosts()).data?.find(({ id }) => id === hostId)?.state.cpu.nodes ?? []
  return (
    <ul className="text-ink-2">
      {[...nodes.entries()].map(([node, cpus]) => (
        <li key={node}>
          NUMA node {node} of {hostName}: {cpus === '' ? 'no CPUs' : `CPUs ${cpus}`}
        </li>
      ))}
    </ul>
  )
}
