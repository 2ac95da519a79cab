import { useState } from 'react'
import type { Router, Vpn } from '../../../../../mgmt/api-types.ts'
import { DEFAULT_PORT } from '../../../../../mgmt/src/network/routers/vpn/profile.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { externalAddress } from '../router-view.ts'
import { vpnApi } from './vpn-api.ts'

type Props = { router: Router; vpn?: Tagged<Vpn>; onClose: () => void }

export function VpnDialog({ router, vpn, onClose }: Props) {
  const [name, setName] = useState(vpn?.name ?? router.name)
  const [subnet, setSubnet] = useState(vpn?.config.subnet ?? '10.250.0.0/24')
  const [port, setPort] = useState(String(vpn?.config.port ?? DEFAULT_PORT))
  const [address, setAddress] = useState(vpn?.config.publicAddress ?? '')
  const body = { name, subnet, port: Number(port), publicAddress: address.trim() || null }
  const submit = useAction({
    title: 'Save the VPN',
    run: () => (vpn ? vpnApi.update(vpn, body) : vpnApi.create({ ...body, routerId: router.id })),
    refresh: [['vpns']],
    onSuccess: onClose,
    quiet: true,
  })
  const errors = fieldErrors(submit.error)
  return (
    <FormDialog
      title={vpn ? 'Edit VPN' : 'Create VPN'}
      description={vpn && 'If you change its port or address, change them on each peer too.'}
      action={vpn ? 'Save' : 'Create'}
      submit={submit}
      onClose={onClose}
    >
      <Field label="Name" required error={errors.name}>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Subnet" required hint="An unused subnet. Each peer gets an address in it." error={errors.subnet}>
        <Input mono value={subnet} onChange={event => setSubnet(event.target.value)} />
      </Field>
      <Field label="UDP port" required error={errors.port}>
        <Input mono inputMode="numeric" value={port} onChange={event => setPort(event.target.value)} />
      </Field>
      <Field
        label="Public address"
        hint="The name or address that peers connect to, if your firewall forwards the port to the router."
        error={errors.publicAddress}
      >
        <Input
          mono
          placeholder={externalAddress(router)}
          value={address}
          onChange={event => setAddress(event.target.value)}
        />
      </Field>
    </FormDialog>
  )
}
