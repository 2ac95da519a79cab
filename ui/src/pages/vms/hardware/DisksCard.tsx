import { useQuery } from '@tanstack/react-query'
import { ArrowUpToLine, Cable, Expand, Gauge, Plus, Unplug } from 'lucide-react'
import { useState } from 'react'
import type { Vm, Volume } from '../../../../../mgmt/api-types.ts'
import { BUSES, whyNoHotPlug } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { TextLink } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { GrowVolume } from '../../volumes/GrowVolume.tsx'
import { whyNotGrow } from '../../volumes/volume-rules.ts'
import { type VmDisk, vmApi } from '../vm-api.ts'
import { isOn } from '../vm-state.ts'
import { AddDisk } from './AddDisk.tsx'
import { ChangeBus } from './ChangeBus.tsx'
import { DetachDisk } from './DetachDisk.tsx'
import { LimitDisk, limitsText } from './LimitDisk.tsx'

type Panel =
  | { kind: 'add' }
  | { kind: 'bus'; disk: VmDisk }
  | { kind: 'limit'; disk: VmDisk }
  | { kind: 'detach'; disk: VmDisk }
  | { kind: 'grow'; volume: Volume }

/** The VM's disks. */
export function DisksCard({ vm }: { vm: Vm }) {
  const [panel, setPanel] = useState<Panel | null>(null)
  const denied = useDenied('vms:write')
  const volumes = useQuery(queries.volumes()).data
  const pools = useQuery(queries.pools()).data
  const volumeOf = (disk: VmDisk) => volumes?.find(volume => volume.id === disk.volumeId)
  const close = () => setPanel(null)
  const bootFrom = useAction({
    title: 'Change the boot disk',
    run(first: VmDisk) {
      const disks = [...new Set([first, ...vm.config.disks])].map(({ id }) => ({ id }))
      // The service refuses a list that lacks a disk, so this cannot undo another user's change.
      return vmApi.update(vm.id, { disks }, '*')
    },
    done: 'The boot disk was changed',
    refresh: [['vms']],
  })

  const rows = vm.config.disks.map((disk, index) => {
    const volume = volumeOf(disk)
    const pool = pools?.find(({ id }) => id === volume?.config.poolId)
    const name = volume?.name ?? 'Disk'
    return {
      key: disk.id,
      cells: [
        <span key="name" className="font-medium">
          {name}
          {disk.name && disk.name !== name && <span className="ml-2 font-mono text-xs font-normal">{disk.name}</span>}
          {index === 0 && <span className="ml-2 text-xs font-normal text-ink-3">first</span>}
          {disk.temporary && <span className="ml-2 text-xs font-normal text-ink-3">temporary</span>}
          {limitsText(disk.limits) && (
            <span className="ml-2 text-xs font-normal text-ink-3">limited to {limitsText(disk.limits)}</span>
          )}
          {disk.removal && (
            <span className="block text-xs font-normal text-warn">
              Removal pending: the guest still uses this disk. It is removed{' '}
              {disk.removal === 'delete-volume' && ' and deleted'} when the guest releases it, restarts or is powered
              off.
            </span>
          )}
        </span>,
        pool ? (
          <TextLink key="pool" href={paths.pool(pool.id)}>
            {pool.name}
          </TextLink>
        ) : (
          '–'
        ),
        formatBytes(volume?.config.sizeBytes),
        formatBytes(volume?.state.allocatedBytes),
        BUSES[disk.bus].label,
        <span key="actions" className="flex justify-end gap-0.5">
          {index > 0 && (
            <IconButton
              size="sm"
              label={`Boot from ${name}`}
              icon={<ArrowUpToLine />}
              disabledReason={denied ?? whyNot('changeBus', vm)}
              onClick={() => bootFrom.mutate(disk)}
            />
          )}
          <IconButton
            size="sm"
            label={`Grow ${name}`}
            icon={<Expand />}
            disabledReason={denied ?? (volume ? whyNotGrow(volume, vm) : 'Its volume is still loading')}
            onClick={() => volume && setPanel({ kind: 'grow', volume })}
          />
          <IconButton
            size="sm"
            label={`Change the bus of ${name}`}
            icon={<Cable />}
            disabledReason={denied ?? whyNot('changeBus', vm)}
            onClick={() => setPanel({ kind: 'bus', disk })}
          />
          <IconButton
            size="sm"
            label={`Limit ${name}`}
            icon={<Gauge />}
            disabledReason={denied ?? whyNot('editHardware', vm)}
            onClick={() => setPanel({ kind: 'limit', disk })}
          />
          <IconButton
            size="sm"
            label={disk.removal ? `Ask the guest again to release ${name}` : `Detach ${name}`}
            icon={<Unplug />}
            disabledReason={denied ?? whyNot('detachDisk', vm) ?? (isOn(vm) ? whyNoHotPlug(disk.bus) : null)}
            onClick={() => setPanel({ kind: 'detach', disk })}
          />
        </span>,
      ],
    }
  })
  return (
    <>
      <Card
        title="Disks"
        padded={false}
        actions={
          <Button
            icon={<Plus />}
            disabledReason={denied ?? whyNot('attachDisk', vm)}
            onClick={() => setPanel({ kind: 'add' })}
          >
            Add disk
          </Button>
        }
      >
        <SimpleTable
          label="Disks"
          head={['Volume', 'Pool', 'Size', 'Used in pool', 'Bus', '']}
          rows={rows}
          empty="This VM has no disk. It can still boot from a CD/DVD image."
        />
      </Card>
      {panel?.kind === 'add' && <AddDisk vm={vm} onClose={close} />}
      {panel?.kind === 'detach' && (
        <DetachDisk vm={vm} disk={panel.disk} volume={volumeOf(panel.disk)} onClose={close} />
      )}
      {panel?.kind === 'bus' && (
        <ChangeBus vm={vm} disk={panel.disk} name={volumeOf(panel.disk)?.name ?? 'the disk'} onClose={close} />
      )}
      {panel?.kind === 'limit' && (
        <LimitDisk vm={vm} disk={panel.disk} name={volumeOf(panel.disk)?.name ?? 'disk'} onClose={close} />
      )}
      {panel?.kind === 'grow' && <GrowVolume volume={panel.volume} vm={vm} onClose={close} />}
    </>
  )
}
