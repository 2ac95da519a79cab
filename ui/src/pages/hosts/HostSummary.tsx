import type { Host } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { Ago } from '../../components/Ago.tsx'
import { TextLink } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes, plural } from '../../util/units.ts'
import { MemoryCard } from './MemoryCard.tsx'

const VIRTUALISATION: Record<Host['state']['virtualisation'], string> = {
  hardware: 'Hardware (KVM)',
  emulated: 'Emulated hardware (slow)',
  none: 'Emulation only (very slow)',
}

/** Properties and usage of the host. */
export function HostSummary({ host }: { host: Host }) {
  const { state } = host
  const { cpu, system, usage } = state
  return (
    <div className="grid gap-4 xl:grid-cols-3">
      <Card title="Load">
        <div className="grid gap-x-8 gap-y-5 py-1 sm:max-xl:grid-cols-3">
          <Meter
            label="CPU"
            value={usage.cpuPercent / 100}
            detail={`load ${usage.loadAverage.map(load => load.toFixed(2)).join(' · ')}`}
          />
          <Meter
            label="Memory"
            value={usage.memoryUsedBytes / state.memoryBytes}
            detail={`${formatBytes(usage.memoryUsedBytes)} of ${formatBytes(state.memoryBytes)}`}
          />
          <p className="flex flex-wrap items-baseline justify-between gap-x-3 self-start">
            <span className="text-ink-2">Virtual machines</span>
            <TextLink href={runsVms(state) ? paths.host(host.id, 'vms') : paths.cluster()} className="num font-medium">
              {state.vms.running} running of {state.vms.total}
            </TextLink>
          </p>
        </div>
      </Card>
      <Card title="System" className="xl:col-span-2">
        <PropertiesTable
          columns={2}
          items={[
            { label: 'Model', value: [system.vendor, system.product].filter(Boolean).join(' ') },
            { label: 'Serial number', value: system.serial },
            { label: 'CPU', value: cpu.level ? `${cpu.model} (x86-64-v${cpu.level})` : cpu.model },
            {
              label: 'Topology',
              value: `${plural(cpu.sockets, 'socket')}, ${plural(cpu.cores, 'core')}, ${plural(cpu.threads, 'thread')}`,
            },
            { label: 'Firmware', value: system.firmware },
            { label: 'Virtualisation', value: VIRTUALISATION[state.virtualisation] },
            { label: 'Version', value: state.version },
            { label: 'Kernel', value: state.kernel },
            { label: 'Hypervisor', value: state.hypervisor },
            { label: 'Booted', value: state.bootedAt && <Ago at={state.bootedAt} /> },
            {
              label: 'Addresses',
              value: (
                <span className="flex flex-wrap gap-x-3">
                  {state.addresses.map(address => (
                    <CopyText key={address} text={address} label="address" />
                  ))}
                </span>
              ),
            },
            { label: 'ID', value: <CopyText text={host.id} label="host ID" /> },
          ]}
        />
      </Card>
      {runsVms(state) && <MemoryCard host={host} />}
    </div>
  )
}
