import type { Router, Vpn } from '../../../../../mgmt/api-types.ts'
import { DEFAULT_PORT } from '../../../../../mgmt/src/network/routers/vpn/profile.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { externalAddress } from '../router-view.ts'
import { vpnApi } from './vpn-api.ts'

type Props = { router: Router; vpn?: Tagged<Vpn>; onClose: () => void }

const draftOf = (vpn: Vpn | undefined, router: Router) => ({
  name: vpn?.name ?? router.name,
  subnet: vpn?.config.subnet ?? '10.250.0.0/24',
  port: String(vpn?.config.port ?? DEFAULT_PORT),
  publicAddress: vpn?.config.publicAddress ?? '',
})

const bodyOf = (draft: ReturnType<typeof draftOf>) => ({
  ...draft,
  port: Number(draft.port),
  publicAddress: draft.publicAddress.trim() || null,
})

export function VpnDialog({ router, vpn, onClose }: Props) {
  const form = useForm({
    resource: vpn,
    read: vpnApi.read,
    toDraft: vpn => draftOf(vpn, router),
    create: draft => vpnApi.create({ ...bodyOf(draft), routerId: router.id }),
    save: (draft, { current, ifMatch }) => vpnApi.update(current, bodyOf(draft), ifMatch),
    refresh: [['vpns']],
    onSuccess: onClose,
  })
  const { errors } = form
  return (
    <FormDialog
      title={vpn ? 'Edit VPN' : 'Create VPN'}
      description={vpn && 'If you change its subnet, port or address, change them on each peer too.'}
      action={vpn ? 'Save' : 'Create'}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" required error={errors.name}>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Subnet" required hint="An unused subnet. Each peer gets an address in it." error={errors.subnet}>
        <Input mono {...form.text('subnet')} />
      </Field>
      <Field label="UDP port" required error={errors.port}>
        <Input mono inputMode="numeric" {...form.text('port')} />
      </Field>
      <Field
        label="Public address"
        hint="The name or address that peers connect to, if your firewall forwards the port to the router."
        error={errors.publicAddress}
      >
        <Input mono placeholder={externalAddress(router)} {...form.text('publicAddress')} />
      </Field>
    </FormDialog>
  )
}
