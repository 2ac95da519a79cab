import { useQuery } from '@tanstack/react-query'
import { Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Router, Vpn } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { vpnQueries } from '../../../api/router-queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { ROUTER_STATUS } from '../router-view.ts'
import { Peers } from './Peers.tsx'
import { VpnDialog } from './VpnDialog.tsx'
import { vpnApi } from './vpn-api.ts'

type Props = { router: Router }

function Absent({ router }: Props) {
  const [creating, setCreating] = useState(false)
  const reason = useDenied('networks:write') ?? (router.config.uplink ? null : 'Edit the router and give it an uplink')
  const create = (
    <Button icon={<Plus />} disabledReason={reason} onClick={() => setCreating(true)}>
      Create VPN
    </Button>
  )
  return (
    <Card title="VPN" actions={create}>
      <p className="text-ink-2">A VPN connects users and other sites to the networks of this router, with WireGuard.</p>
      {creating && <VpnDialog router={router} onClose={() => setCreating(false)} />}
    </Card>
  )
}

function Details({ router, vpn }: Props & { vpn: Tagged<Vpn> }) {
  const { id, name, config, state } = vpn
  const [editing, setEditing] = useState(false)
  const denied = useDenied('networks:write')
  const remove = useAction({ title: `Delete ${name}`, run: () => vpnApi.delete(id), refresh: [['vpns', 'list']] })
  const ask = async () => {
    const message = 'All peers are disconnected. Their configurations will not work with a new VPN.'
    if (await confirm({ title: `Delete the VPN ${name}?`, message, action: 'Delete', typeName: name })) remove.mutate()
  }
  const actions = (
    <>
      <Button icon={<Pencil />} disabledReason={denied} onClick={() => setEditing(true)}>
        Edit VPN
      </Button>
      <Button variant="danger-ghost" icon={<Trash2 />} disabledReason={denied} onClick={() => void ask()}>
        Delete VPN
      </Button>
    </>
  )
  return (
    <>
      <Card title={`VPN ${name}`} actions={actions}>
        <PropertiesTable
          columns={2}
          items={[
            { label: 'Status', value: <StateBadge {...ROUTER_STATUS[state.status]} /> },
            { label: 'Endpoint', value: <CopyText label="endpoint" text={state.endpoint} /> },
            { label: 'Subnet', value: config.subnet },
            { label: 'Public key', value: <CopyText label="public key" text={state.publicKey} /> },
          ]}
        />
      </Card>
      <Peers vpn={vpn} />
      {editing && <VpnDialog router={router} vpn={vpn} onClose={() => setEditing(false)} />}
    </>
  )
}

const Present = ({ router, id }: Props & { id: string }) => (
  <QueryState query={useQuery(vpnQueries.one(id))} what="the VPN">
    {vpn => <Details router={router} vpn={vpn} />}
  </QueryState>
)

/** The VPN of a router, and its peers. */
export const VpnCards = ({ router }: Props) => (
  <QueryState query={useQuery(vpnQueries.all())} what="the VPN">
    {vpns => {
      const id = vpns.find(({ config }) => config.routerId === router.id)?.id
      return id === undefined ? <Absent router={router} /> : <Present router={router} id={id} />
    }}
  </QueryState>
)
