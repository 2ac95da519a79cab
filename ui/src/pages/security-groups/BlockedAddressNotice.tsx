import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { AddressesDialog } from './AddressesDialog.tsx'

/** The addresses that a guest was not allowed to use, with their remedies. An open dialog stays when they expire. */
export function BlockedAddressNotice({ vm }: { vm: Vm }) {
  const enabled = vm.state.power === 'running' && vm.config.nics.length > 0
  const adapters = useQuery({ ...securityQueries.adapters({ vmId: vm.id }), enabled }).data ?? []
  const networks = useQuery(queries.allNetworks()).data
  const denied = useDenied('vms:write')
  const [editedId, setEditedId] = useState<string>()
  const nic = vm.config.nics.find(({ id }) => id === editedId)
  return (
    <>
      {adapters.map(({ id, mac, blockedAddresses }) => {
        if (!enabled || blockedAddresses === undefined) return null
        const edit = (
          <Button size="sm" disabledReason={denied} onClick={() => setEditedId(id)}>
            Edit addresses
          </Button>
        )
        return (
          <Notice key={id} tone="warn" title={`Traffic of the network adapter ${mac} is blocked`} actions={edit}>
            {[...Map.groupBy(blockedAddresses, ({ reason }) => reason)].map(([reason, own]) => (
              <p key={reason}>
                <span className="font-mono">{own.map(({ address }) => address).join(', ')}</span>: {reason}
              </p>
            ))}
          </Notice>
        )
      })}
      {nic && (
        <AddressesDialog
          vm={vm}
          nic={nic}
          networkType={networks?.find(({ id }) => id === nic.networkId)?.config.type}
          allowsMacSpoofing={adapters.some(({ id, allowsMacSpoofing }) => id === nic.id && allowsMacSpoofing)}
          onClose={() => setEditedId(undefined)}
        />
      )}
    </>
  )
}
