import { useQuery } from '@tanstack/react-query'
import { Pencil } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import type { NetworkAdapter, Vm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { TextLink } from '../../components/Link.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { AddressesDialog } from './AddressesDialog.tsx'
import { FILTER_VIEWS } from './security-view.ts'

type Props = {
  label: string
  adapters: readonly NetworkAdapter[]
  vms: readonly Vm[]
  first: { header: string; cell: (adapter: NetworkAdapter) => ReactNode }
  empty: string
}

/** Network adapters, with whether they are filtered and the addresses by which rules recognise them. */
export function AdapterTable({ label, adapters, vms, first, empty }: Props) {
  const [edited, setEdited] = useState<NetworkAdapter | null>(null)
  const networks = useQuery(queries.allNetworks()).data
  const denied = useDenied('vms:write')
  const networkOf = ({ networkId }: NetworkAdapter) => networks?.find(({ id }) => id === networkId)
  const vm = vms.find(({ id }) => id === edited?.vmId)
  const nic = vm?.config.nics.find(({ id }) => id === edited?.id)
  const rows = adapters.map(adapter => ({
    key: adapter.id,
    cells: [
      first.cell(adapter),
      <TextLink key="network" href={paths.network(adapter.networkId)}>
        {networkOf(adapter)?.name ?? 'Network'}
      </TextLink>,
      <StateBadge key="status" {...FILTER_VIEWS[adapter.status]} />,
      <span key="addresses" className={adapter.addresses.length > 0 ? 'font-mono text-xs' : 'text-ink-2'}>
        {adapter.addresses.join(', ') ||
          (adapter.status === 'open' ? 'None' : 'None: rules that name its group do not match it')}
        {adapter.allowsMacSpoofing && <span className="block font-sans text-ink-2">MAC spoofing is allowed</span>}
        {adapter.ignoredAddresses?.map(({ address, reason }) => (
          <span key={address} className="block font-sans text-warn">
            {address} is ignored. {reason}
          </span>
        ))}
      </span>,
      <span key="actions" className="flex justify-end">
        <IconButton
          size="sm"
          label={`Declare addresses of ${adapter.vmName} on ${networkOf(adapter)?.name ?? adapter.mac}`}
          icon={<Pencil />}
          disabledReason={denied}
          onClick={() => setEdited(adapter)}
        />
      </span>,
    ],
  }))
  return (
    <>
      <SimpleTable
        label={label}
        head={[first.header, 'Network', 'Status', 'Known addresses', '']}
        rows={rows}
        empty={empty}
      />
      {edited && vm && nic && (
        <AddressesDialog
          vm={vm}
          nic={nic}
          networkType={networkOf(edited)?.config.type}
          allowsMacSpoofing={edited.allowsMacSpoofing ?? false}
          onClose={() => setEdited(null)}
        />
      )}
    </>
  )
}
