import { useQueries, useQuery } from '@tanstack/react-query'
import { Cable, Pencil, Plus, Trash2, Unplug } from 'lucide-react'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { NIC_MODELS } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { whyNot } from '../../../../../mgmt/src/vms/vm.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { TextLink } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { nameIn } from '../../../util/name-in.ts'
import { paths } from '../../../util/paths.ts'
import { type VmNic, vmApi } from '../vm-api.ts'
import { AddNic } from './AddNic.tsx'
import { EditNic } from './EditNic.tsx'

/** The address that DHCP assigned to each MAC address on the networks of this VM. */
function useAddresses(vm: Vm): ReadonlyMap<string, string> {
  const networkIds = [...new Set(vm.config.nics.map(nic => nic.networkId))]
  const leases = useQueries({ queries: networkIds.map(id => queries.leases(id)) })
  return new Map(leases.flatMap(query => query.data ?? []).map(lease => [lease.mac, lease.address]))
}

/** The VM's network adapters. */
export function NetworkCard({ vm }: { vm: Vm }) {
  const [adding, setAdding] = useState(false)
  const [edited, setEdited] = useState<VmNic | null>(null)
  const denied = useDenied('vms:write')
  const networks = useQuery(queries.allNetworks()).data
  const addresses = useAddresses(vm)
  const networkName = (nic: VmNic) => nameIn(networks, nic.networkId, 'Unknown network')
  const remove = useAction({
    title: 'Remove the network adapter',
    run: (nic: VmNic) => vmApi.removeNic(vm.id, nic.id),
    done: ({ state }, { mac }) =>
      state.pending.some(({ name }) => name.includes(mac))
        ? 'The adapter is removed when the guest releases it'
        : 'Network adapter removed',
    refresh: [['vms'], ['networks']],
  })
  const plug = useAction({
    title: 'Change the network adapter',
    run: (nic: VmNic) => vmApi.updateNic(vm.id, nic.id, { connected: nic.connected === false }),
    done: (_vm, nic) => (nic.connected === false ? 'Cable connected' : 'Cable disconnected'),
    refresh: [['vms']],
  })
  const ask = async (nic: VmNic) => {
    const yes = await confirm({
      title: `Remove the adapter on ${networkName(nic)}?`,
      message: `${vm.name} loses this connection. An adapter added later gets a new MAC address.`,
      action: 'Remove',
    })
    if (yes) remove.mutate(nic)
  }
  const toggleCable = async (nic: VmNic) => {
    const question = {
      title: `Disconnect ${vm.name} from ${networkName(nic)}?`,
      message: 'The guest loses this link until you connect the cable again.',
      action: 'Disconnect',
    }
    if (nic.connected === false || (await confirm(question))) plug.mutate(nic)
  }
  const reason = denied ?? whyNot('editHardware', vm) ?? null
  const rows = vm.config.nics.map(nic => ({
    key: nic.id,
    cells: [
      <span key="network">
        <TextLink href={paths.network(nic.networkId)}>{networkName(nic)}</TextLink>
        {nic.connected === false && <span className="ml-2 text-xs text-warn">disconnected</span>}
      </span>,
      <CopyText key="mac" text={nic.mac} label="MAC address" />,
      addresses.has(nic.mac) ? <CopyText key="ip" text={addresses.get(nic.mac) ?? ''} label="IP address" /> : '–',
      NIC_MODELS[nic.model].label,
      <span key="actions" className="flex justify-end gap-0.5">
        <IconButton
          size="sm"
          label={`${nic.connected === false ? 'Connect' : 'Disconnect'} the cable on ${networkName(nic)}`}
          icon={nic.connected === false ? <Cable /> : <Unplug />}
          busy={plug.isPending && plug.variables?.id === nic.id}
          disabledReason={reason}
          onClick={() => void toggleCable(nic)}
        />
        <IconButton
          size="sm"
          label={`Edit the adapter on ${networkName(nic)}`}
          icon={<Pencil />}
          disabledReason={reason}
          onClick={() => setEdited(nic)}
        />
        <IconButton
          size="sm"
          label={`Remove the adapter on ${networkName(nic)}`}
          icon={<Trash2 />}
          busy={remove.isPending && remove.variables?.id === nic.id}
          disabledReason={reason}
          onClick={() => void ask(nic)}
        />
      </span>,
    ],
  }))
  return (
    <>
      <Card
        title="Network adapters"
        padded={false}
        actions={
          <Button icon={<Plus />} disabledReason={reason} onClick={() => setAdding(true)}>
            Add adapter
          </Button>
        }
      >
        <SimpleTable
          label="Network adapters"
          head={['Network', 'MAC address', 'IP address (DHCP)', 'Model', '']}
          rows={rows}
          empty="This VM has no network adapter and no network access."
        />
      </Card>
      {adding && <AddNic vm={vm} onClose={() => setAdding(false)} />}
      {edited && <EditNic vm={vm} nic={edited} onClose={() => setEdited(null)} />}
    </>
  )
}
