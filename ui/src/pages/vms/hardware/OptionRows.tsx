import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNotThisLayout } from '../../../../../mgmt/src/model/hardware/cpu-layout.rules.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import {
  CPU_MODELS,
  CPU_PRIORITIES,
  RESOLUTIONS,
  WATCHDOG_ACTIONS,
  withPresets,
} from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { plural } from '../../../util/units.ts'
import { wholeNumber } from '../create/draft.ts'
import { SettingRow } from './SettingRow.tsx'

const labelOf = (list: readonly { value: string; label: string }[], value: string) =>
  list.find(each => each.value === value)?.label ?? value

/** The CPU model of the VM, and its share of the host's CPU time. */
export function ProcessorOptions({ vm }: { vm: Tagged<Vm> }) {
  const { cpuModel, sockets, threads, numa, cpuPriority, cpuLimitPercent } = withPresets(vm.config)
  const limit = cpuLimitPercent === 100 ? 'no limit' : `at most ${cpuLimitPercent} %`
  return (
    <>
      <SettingRow
        vm={vm}
        label="CPU model"
        value={labelOf(CPU_MODELS, cpuModel)}
        draft={({ cpuModel }) => ({ cpuModel })}
        fields={(draft, set) => (
          <Field label="CPU model" hint={CPU_MODELS.find(({ value }) => value === draft.cpuModel)?.hint}>
            <Select options={CPU_MODELS} value={draft.cpuModel} onChange={value => set({ cpuModel: value })} />
          </Field>
        )}
        change={draft => draft}
      />
      <SettingRow
        vm={vm}
        label="Topology"
        value={`${plural(sockets, 'socket')}, ${plural(threads, 'thread')} per core${numa ? `, ${sockets} NUMA nodes` : ''}`}
        draft={({ sockets, threads, numa }) => ({ sockets: String(sockets), threads: String(threads), numa })}
        fields={(draft, set) => (
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Sockets" hint="Some systems are licensed by socket.">
              <Input
                inputMode="numeric"
                value={draft.sockets}
                onChange={event => set({ sockets: event.target.value })}
              />
            </Field>
            <Field label="Threads per core">
              <Select
                options={[
                  { value: '1', label: '1' },
                  { value: '2', label: '2' },
                ]}
                value={draft.threads}
                onChange={value => set({ threads: value })}
              />
            </Field>
            <div className="sm:col-span-2">
              <Switch
                label="Virtual NUMA"
                hint="Makes each socket a NUMA node. For VMs that are larger than one node of their host."
                checked={draft.numa}
                onChange={value => set({ numa: value })}
              />
            </div>
          </div>
        )}
        change={draft => {
          const wanted = wholeNumber(draft.sockets)
          const range = { min: 1, max: LIMITS.sockets }
          if (!isWithin(wanted, range)) return `Use 1 to ${range.max} sockets.`
          const topology = { sockets: wanted, threads: Number(draft.threads), numa: draft.numa }
          return whyNotThisLayout({ ...vm.config, ...topology })?.reason ?? topology
        }}
      />
      <SettingRow
        vm={vm}
        label="CPU scheduling"
        value={`${labelOf(CPU_PRIORITIES, cpuPriority)} priority, ${limit}`}
        draft={({ cpuPriority, cpuLimitPercent }) => ({ cpuPriority, percent: String(cpuLimitPercent) })}
        fields={(draft, set) => (
          <div className="grid gap-4 sm:grid-cols-2">
            <Field label="Priority" hint="Applies while the host is busy.">
              <Select
                options={CPU_PRIORITIES}
                value={draft.cpuPriority}
                onChange={value => set({ cpuPriority: value })}
              />
            </Field>
            <Field
              label="Limit"
              hint="Share of the VM’s CPUs. 100 means no limit. Members of a project cannot exceed what an administrator sets."
            >
              <Input
                inputMode="numeric"
                suffix="%"
                value={draft.percent}
                onChange={event => set({ percent: event.target.value })}
              />
            </Field>
          </div>
        )}
        change={draft => {
          const percent = wholeNumber(draft.percent)
          return isWithin(percent, { min: 1, max: 100 })
            ? { cpuPriority: draft.cpuPriority, cpuLimitPercent: percent }
            : 'Use 1 to 100 percent.'
        }}
      />
    </>
  )
}

export function SecurityOptions({ vm }: { vm: Tagged<Vm> }) {
  const { tpm, secureBoot, watchdog, resolution, clipboard } = withPresets(vm.config)
  const isUefi = vm.config.firmware === 'uefi'
  return (
    <>
      <SettingRow
        vm={vm}
        label="TPM and Secure Boot"
        value={[tpm && 'TPM 2.0', secureBoot && 'Secure Boot'].filter(Boolean).join(', ') || 'Off'}
        draft={({ tpm, secureBoot }) => ({ tpm, secureBoot })}
        fields={(draft, set) => (
          <>
            <Switch
              label="TPM 2.0"
              hint="Stores guest keys, such as BitLocker’s. Required by Windows 11."
              checked={draft.tpm}
              onChange={value => set({ tpm: value })}
            />
            <Switch
              label="Secure Boot"
              hint={
                isUefi
                  ? 'Boots signed systems only. A change resets the firmware’s boot entries.'
                  : 'Needs UEFI firmware.'
              }
              checked={draft.secureBoot}
              disabled={!isUefi && !draft.secureBoot}
              onChange={value => set({ secureBoot: value })}
            />
          </>
        )}
        change={draft => draft}
      />
      <SettingRow
        vm={vm}
        label="Display"
        value={labelOf(RESOLUTIONS, resolution)}
        draft={({ resolution }) => ({ resolution })}
        fields={(draft, set) => (
          <Field label="Resolution" hint="The display’s preferred resolution. Most guests use it automatically.">
            <Select options={RESOLUTIONS} value={draft.resolution} onChange={value => set({ resolution: value })} />
          </Field>
        )}
        change={draft => draft}
      />
      <SettingRow
        vm={vm}
        label="Clipboard"
        value={clipboard ? 'Shared with the console' : 'Not shared'}
        draft={({ clipboard }) => ({ clipboard })}
        fields={(draft, set) => (
          <Switch
            label="Share the clipboard"
            hint="Text only. Requires spice-vdagent on the guest desktop. Snapshots then cannot include memory."
            checked={draft.clipboard}
            onChange={value => set({ clipboard: value })}
          />
        )}
        change={draft => draft}
      />
      <SettingRow
        vm={vm}
        label="Watchdog"
        value={labelOf(WATCHDOG_ACTIONS, watchdog)}
        draft={({ watchdog }) => ({ watchdog })}
        fields={(draft, set) => (
          <Field label="When the guest hangs" hint="For guests that run a watchdog service, such as systemd’s.">
            <Select options={WATCHDOG_ACTIONS} value={draft.watchdog} onChange={value => set({ watchdog: value })} />
          </Field>
        )}
        change={draft => draft}
      />
    </>
  )
}
