import { useState } from 'react'
import type { Vpn, VpnPeer } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { generateKeys } from './keys.ts'
import type { Profile } from './ProfileDialog.tsx'
import { vpnApi } from './vpn-api.ts'

export type EditedPeer = { isSite: boolean; peer?: VpnPeer }
type Props = EditedPeer & { vpn: Tagged<Vpn>; onNewKey: (profile: Profile) => void; onClose: () => void }

export function PeerDialog({ vpn, peer, isSite, onNewKey, onClose }: Props) {
  const [name, setName] = useState(peer?.name ?? '')
  const [key, setKey] = useState(peer?.publicKey ?? '')
  const [listed, setListed] = useState(peer?.subnets.join(', ') ?? '')
  const [endpoint, setEndpoint] = useState(peer?.endpoint ?? '')
  const hadPresharedKey = vpn.state.connections.some(each => each.peerId === peer?.id && each.hasPresharedKey)
  const [usesPresharedKey, setUsesPresharedKey] = useState(hadPresharedKey)
  const [preshared, setPreshared] = useState('')
  const subnets = listed.split(/[\s,;]+/).filter(Boolean)
  const others = vpn.config.peers.filter(({ id }) => id !== peer?.id)
  const submit = useAction({
    title: 'Save the peer',
    async run() {
      const keys = key.trim() === '' ? await generateKeys() : undefined
      const presharedKey = usesPresharedKey ? preshared.trim() || undefined : null
      const next = {
        ...peer,
        ...(presharedKey !== undefined && { presharedKey }),
        name,
        publicKey: keys?.publicKey ?? key,
        subnets,
        endpoint: endpoint.trim() || null,
      }
      // As the last one, because of two peers that conflict, the service refuses the later.
      const saved = (await vpnApi.update(vpn, { peers: [...others, next] })).config.peers.at(-1)
      onClose()
      if (saved && saved.publicKey !== peer?.publicKey)
        onNewKey({ peer: saved, privateKey: keys?.privateKey, presharedKey: presharedKey ?? undefined })
    },
    refresh: [['vpns']],
    quiet: true,
  })
  const errorOf = (field: string) =>
    Object.entries(fieldErrors(submit.error)).find(([path]) => path.startsWith(`peers.${others.length}.${field}`))?.[1]
  const lacksSubnets = isSite && subnets.length === 0 ? 'Enter the subnets of the site' : null
  const lacksKey = usesPresharedKey && !hadPresharedKey && preshared.trim() === '' ? 'Enter the preshared key' : null
  return (
    <FormDialog
      title={`${peer ? 'Edit' : 'Add'} ${isSite ? 'site' : 'user'}`}
      action={peer ? 'Save' : 'Add'}
      reason={name.trim() === '' ? 'Enter a name' : (lacksSubnets ?? lacksKey)}
      submit={submit}
      // A generated private key would be lost.
      requests={key.trim() === '' ? null : undefined}
      onClose={onClose}
    >
      <Field
        label="Name"
        required
        hint={isSite ? undefined : 'One for each device, such as ana-laptop.'}
        error={errorOf('name')}
      >
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      {isSite && (
        <>
          <Field label="Subnets" required hint="Those at the site, such as 192.168.70.0/24." error={errorOf('subnets')}>
            <Input mono value={listed} onChange={event => setListed(event.target.value)} />
          </Field>
          <Field
            label="Endpoint"
            hint="Its IPv4 address or host name, and its port. Leave empty to wait until it connects."
            error={errorOf('endpoint')}
          >
            <Input mono value={endpoint} onChange={event => setEndpoint(event.target.value)} />
          </Field>
        </>
      )}
      <Field
        label="Public key"
        hint="Leave empty to generate a new key pair in this browser."
        error={errorOf('publicKey')}
      >
        <Input mono value={key} onChange={event => setKey(event.target.value)} />
      </Field>
      <Checkbox label="Use a preshared key" checked={usesPresharedKey} onChange={setUsesPresharedKey} />
      {usesPresharedKey && (
        <Field
          label="Preshared key"
          hint={
            hadPresharedKey
              ? 'Leave empty to keep the current one.'
              : 'From the configuration of the peer, or from wg genpsk.'
          }
          error={errorOf('presharedKey')}
        >
          <Input
            mono
            type="password"
            autoComplete="off"
            value={preshared}
            onChange={event => setPreshared(event.target.value)}
          />
        </Field>
      )}
    </FormDialog>
  )
}
