import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { projectIdOf } from '../../../../../mgmt/src/core/api/project-id.ts'
import { GUESTS } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { useProjects } from '../../../api/access-queries.ts'
import { Ago, useNow } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { Badge } from '../../../ui/Badge.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { paths } from '../../../util/paths.ts'
import { formatMiB, formatPercent, plural } from '../../../util/units.ts'
import { useNextRuns } from '../../schedules/useNextRuns.tsx'
import { ProtectionBadges } from '../protections.tsx'
import { uptimeSeconds } from '../vm-state.ts'

function Uptime({ vm }: { vm: Vm }) {
  const seconds = uptimeSeconds(vm, useNow())
  return seconds === null ? null : formatDuration(Math.floor(seconds))
}

function Addresses({ addresses }: { addresses: readonly string[] }) {
  return (
    <span className="flex flex-wrap gap-x-3">
      {addresses.map(address => (
        <CopyText key={address} text={address} label="IP address" />
      ))}
    </span>
  )
}

/** Hardware and location of the VM. */
export function VmProperties({ vm }: { vm: Vm }) {
  const { config, state } = vm
  const nextRuns = useNextRuns(vm)
  const projects = useProjects()
  const project = projects.find(({ id }) => id === projectIdOf(vm))
  const memory = `${formatMiB(config.memoryMiB)}${state.memoryUsedMiB === null ? '' : `, ${formatMiB(state.memoryUsedMiB)} in use`}`
  const cpus = `${plural(config.cpus, 'CPU')}${state.cpuPercent === null ? '' : `, ${formatPercent(state.cpuPercent)} busy`}`
  return (
    <Card title="Properties">
      <PropertiesTable
        columns={2}
        items={[
          { label: 'CPU', value: cpus },
          { label: 'Memory', value: memory },
          {
            label: 'IP addresses',
            value: state.addresses.length > 0 ? <Addresses addresses={state.addresses} /> : null,
          },
          { label: 'Uptime', value: state.startedAt === null ? null : <Uptime vm={vm} /> },
          project && projects.length > 1
            ? { label: 'Project', value: <TextLink href={paths.project(project.id)}>{project.name}</TextLink> }
            : null,
          state.hostName === ''
            ? null
            : { label: 'Host', value: <TextLink href={paths.host(state.hostId)}>{state.hostName}</TextLink> },
          { label: 'Guest OS', value: GUESTS[config.guestType].label },
          { label: 'Firmware', value: config.firmware === 'uefi' ? 'UEFI' : 'BIOS' },
          { label: 'Virtualisation', value: config.hardwareVirtualisation ? 'Hardware' : 'Emulation (slow)' },
          { label: 'Starts with host', value: config.autostart ? 'Yes' : 'No' },
          nextRuns.length === 0 ? null : { label: 'Scheduled', value: nextRuns },
          state.protections === undefined ? null : { label: 'Protection', value: <ProtectionBadges vm={vm} /> },
          state.highAvailability === undefined
            ? null
            : {
                label: 'High availability',
                value: state.highAvailability.protected
                  ? 'Restarts on another host if this one fails'
                  : `Not protected. ${state.highAvailability.reason}`,
              },
          { label: 'Created', value: <Ago at={vm.createdAt} /> },
          { label: 'ID', value: <CopyText text={vm.id} label="identifier" /> },
          config.biosUuid === undefined
            ? null
            : { label: 'BIOS UUID', value: <CopyText text={config.biosUuid} label="BIOS UUID" /> },
          config.serialNumber === undefined ? null : { label: 'Serial number', value: config.serialNumber },
          config.tags.length === 0
            ? null
            : {
                label: 'Tags',
                value: (
                  <span className="flex flex-wrap gap-1">
                    {config.tags.map(tag => (
                      <Badge key={tag}>{tag}</Badge>
                    ))}
                  </span>
                ),
              },
          config.description === ''
            ? null
            : { label: 'Description', value: <span className="whitespace-pre-wrap">{config.description}</span> },
        ]}
      />
    </Card>
  )
}
