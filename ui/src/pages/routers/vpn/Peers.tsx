import { FileText, Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Vpn, VpnPeer } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { othersThan, withCurrent } from '../../../api/current.ts'
import { Ago } from '../../../components/Ago.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { byName } from '../../../util/sort.ts'
import { type EditedPeer, PeerDialog } from './PeerDialog.tsx'
import { type Profile, ProfileDialog } from './ProfileDialog.tsx'
import { vpnApi } from './vpn-api.ts'

const HEAD = ['Name', 'Status', 'Address', 'Subnets', 'Last handshake', '']

/** The users and sites of a VPN. */
export function Peers({ vpn }: { vpn: Tagged<Vpn> }) {
  const [edited, setEdited] = useState<EditedPeer | null>(null)
  const [profile, setProfile] = useState<Profile | null>(null)
  const denied = useDenied('networks:write')
  const remove = useAction({
    title: 'Delete the peer',
    run: (peer: VpnPeer) =>
      withCurrent(
        () => vpnApi.read(vpn),
        (current, ifMatch) => vpnApi.update(current, { peers: othersThan(peer, current.config.peers) }, ifMatch),
      ),
    refresh: [['vpns']],
  })
  const ask = async (peer: VpnPeer) => {
    const message = 'It is disconnected, and its configuration no longer works.'
    if (await confirm({ title: `Delete ${peer.name}?`, message, action: 'Delete' })) remove.mutate(peer)
  }
  const rows = vpn.config.peers.toSorted(byName).map(peer => {
    const { id, name, address, subnets } = peer
    const { connected, lastHandshakeAt } = vpn.state.connections.find(({ peerId }) => peerId === id) ?? {}
    const [isSite, change] = [subnets.length > 0, { size: 'sm', disabledReason: denied } as const]
    const absent = isSite ? 'warn' : 'neutral'
    const cells = [
      name,
      <StateBadge key="status" tone={connected ? 'ok' : absent} label={connected ? 'Connected' : 'Not connected'} />,
      address,
      subnets.join(', '),
      lastHandshakeAt ? <Ago key="handshake" at={lastHandshakeAt} /> : 'None',
      <span key="actions" className="flex justify-end gap-0.5">
        <IconButton
          size="sm"
          label={`Configuration of ${name}`}
          icon={<FileText />}
          onClick={() => setProfile({ peer })}
        />
        <IconButton {...change} label={`Edit ${name}`} icon={<Pencil />} onClick={() => setEdited({ peer, isSite })} />
        <IconButton {...change} label={`Delete ${name}`} icon={<Trash2 />} onClick={() => void ask(peer)} />
      </span>,
    ]
    return { key: id, cells }
  })
  const actions = ['Add user', 'Add site'].map(label => (
    <Button
      key={label}
      icon={<Plus />}
      disabledReason={denied}
      onClick={() => setEdited({ isSite: label === 'Add site' })}
    >
      {label}
    </Button>
  ))
  return (
    <>
      <Card title="VPN peers" padded={false} actions={actions}>
        <SimpleTable
          label="VPN peers"
          head={HEAD}
          rows={rows}
          empty="A user is one device. A site is a gateway with subnets behind it."
        />
      </Card>
      {edited && <PeerDialog vpn={vpn} {...edited} onNewKey={setProfile} onClose={() => setEdited(null)} />}
      {profile && <ProfileDialog vpn={vpn} {...profile} onClose={() => setProfile(null)} />}
    </>
  )
}
