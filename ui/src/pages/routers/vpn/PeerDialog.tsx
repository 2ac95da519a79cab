import type { Vpn, VpnPeer } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { entryIn, othersThan } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { generateKeys, generatePresharedKey } from './keys.ts'
import type { Profile } from './ProfileDialog.tsx'
import { vpnApi } from './vpn-api.ts'

export type EditedPeer = { isSite: boolean; peer?: VpnPeer }
type Props = EditedPeer & { vpn: Tagged<Vpn>; onNewKey: (profile: Profile) => void; onClose: () => void }

const draftOf = (vpn: Vpn, peer: VpnPeer | undefined) => ({
  name: peer?.name ?? '',
  publicKey: peer?.publicKey ?? '',
  subnets: peer?.subnets.join(', ') ?? '',
  endpoint: peer?.endpoint ?? '',
  usesPresharedKey: vpn.state.connections.some(each => each.peerId === peer?.id && each.hasPresharedKey),
  presharedKey: '',
})

const subnetsIn = (text: string) => text.split(/[\s,;]+/).filter(Boolean)

export function PeerDialog({ vpn, peer, isSite, onNewKey, onClose }: Props) {
  const form = useForm({
    resource: vpn,
    read: vpnApi.read,
    toDraft: vpn => draftOf(vpn, vpn.config.peers.find(({ id }) => id === peer?.id) ?? peer),
    async save(draft, { current, ifMatch }) {
      const { peers } = current.config
      const before = peer && entryIn(peers, peer)
      const keys = draft.publicKey.trim() === '' ? await generateKeys() : undefined
      // The stored one cannot be read, and a new configuration has to be complete.
      const entered = draft.presharedKey.trim() || (keys && generatePresharedKey())
      const presharedKey = draft.usesPresharedKey ? entered : null
      const next = {
        ...before,
        ...(presharedKey !== undefined && { presharedKey }),
        name: draft.name,
        publicKey: keys?.publicKey ?? draft.publicKey,
        subnets: subnetsIn(draft.subnets),
        endpoint: draft.endpoint.trim() || null,
      }
      // As the last one, because of two peers that conflict, the service refuses the later.
      const { config } = await vpnApi.update(current, { peers: [...othersThan(peer, peers), next] }, ifMatch)
      const saved = config.peers.at(-1)
      onClose()
      if (saved && saved.publicKey !== before?.publicKey)
        onNewKey({ peer: saved, privateKey: keys?.privateKey, presharedKey: presharedKey ?? undefined })
    },
    refresh: [['vpns']],
  })
  const { name, publicKey, subnets, usesPresharedKey, presharedKey } = form.draft
  const hadPresharedKey = draftOf(vpn, peer).usesPresharedKey
  const others = vpn.config.peers.filter(({ id }) => id !== peer?.id)
  const errorOf = (field: string) =>
    Object.entries(form.errors).find(([path]) => path.startsWith(`peers.${others.length}.${field}`))?.[1]
  const lacksSubnets = isSite && subnetsIn(subnets).length === 0 ? 'Enter the subnets of the site' : null
  const isGenerated = publicKey.trim() === ''
  const lacksKey =
    usesPresharedKey && !hadPresharedKey && !isGenerated && presharedKey.trim() === ''
      ? 'Enter the preshared key'
      : null
  return (
    <FormDialog
      title={`${peer ? 'Edit' : 'Add'} ${isSite ? 'site' : 'user'}`}
      action={peer ? 'Save' : 'Add'}
      reason={name.trim() === '' ? 'Enter a name' : (lacksSubnets ?? lacksKey)}
      submit={form}
      // A generated private key would be lost.
      requests={isGenerated ? null : undefined}
      onClose={onClose}
    >
      <Field
        label="Name"
        required
        hint={isSite ? undefined : 'One for each device, such as ana-laptop.'}
        error={errorOf('name')}
      >
        <Input {...form.text('name')} />
      </Field>
      {isSite && (
        <>
          <Field label="Subnets" required hint="Those at the site, such as 192.168.70.0/24." error={errorOf('subnets')}>
            <Input mono {...form.text('subnets')} />
          </Field>
          <Field
            label="Endpoint"
            hint="Its IPv4 address or host name, and its port. Leave empty to wait until it connects."
            error={errorOf('endpoint')}
          >
            <Input mono {...form.text('endpoint')} />
          </Field>
        </>
      )}
      <Field
        label="Public key"
        hint="Leave empty to generate a new key pair in this browser."
        error={errorOf('publicKey')}
      >
        <Input mono {...form.text('publicKey')} />
      </Field>
      <Checkbox label="Use a preshared key" {...form.toggle('usesPresharedKey')} />
      {usesPresharedKey && (
        <Field
          label="Preshared key"
          hint={
            isGenerated
              ? 'Leave empty to generate a new one.'
              : hadPresharedKey
                ? 'Leave empty to keep the current one.'
                : 'From the configuration of the peer, or from wg genpsk.'
          }
          error={errorOf('presharedKey')}
        >
          <Input mono type="password" autoComplete="off" {...form.text('presharedKey')} />
        </Field>
      )}
    </FormDialog>
  )
}
