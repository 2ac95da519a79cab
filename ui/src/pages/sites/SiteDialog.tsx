import type { Site } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { GrantFields, grantDraft, grantOf, whyNotGrant } from './GrantFields.tsx'

const draftOf = (site: Site | undefined) => ({
  name: site?.name ?? '',
  address: site?.config.address ?? '',
  code: '',
  // The site that connects is usually a branch, which the other one manages.
  ...grantDraft(site?.config.accepts ?? { role: 'administrator', replicas: null }),
})

const bodyOf = ({ name, ...grant }: ReturnType<typeof draftOf>) => ({
  ...(name.trim() && { name: name.trim() }),
  accepts: grantOf(grant),
})

/** Pairs with a site, or edits one. */
export function SiteDialog({ site, onClose }: { site?: Site; onClose: () => void }) {
  const connects = site?.config.address !== null
  const title = site ? `Edit ${site.name}` : 'Pair with site'
  const form = useForm({
    resource: site,
    read: byId('/sites/{id}'),
    toDraft: draftOf,
    create: draft =>
      api('POST', '/sites', { body: { ...bodyOf(draft), address: draft.address.trim(), code: draft.code } }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/sites/{id}', {
        params: { id: current.id },
        body: { ...bodyOf(draft), ...(connects && { address: draft.address.trim() }) },
        ifMatch,
      }),
    refresh: [['sites']],
    onSuccess: onClose,
  })
  const { address, code } = form.draft
  const { errors } = form
  const missing = (connects && !address.trim() && 'Enter the address') || (!site && !code.trim() && 'Enter the code')
  return (
    <FormDialog
      title={title}
      description={
        site
          ? undefined
          : 'First create a pairing code at the other site. This site connects to it, also from behind NAT.'
      }
      action={site ? 'Save' : 'Pair'}
      reason={missing || whyNotGrant(form.draft)}
      submit={form}
      onClose={onClose}
    >
      {connects && (
        <Field
          label="Address"
          hint="The name or IP address of any host of the other site."
          error={errors.address}
          required
        >
          <Input placeholder="hq.example.com" {...form.text('address')} />
        </Field>
      )}
      {!site && (
        <Field label="Pairing code" error={errors.code} required>
          <Input mono autoComplete="off" {...form.text('code')} />
        </Field>
      )}
      <Field label="Name" error={errors.name}>
        <Input placeholder={site?.name ?? 'By default, the name of its cluster or host'} {...form.text('name')} />
      </Field>
      <GrantFields value={form.draft} onChange={form.change} />
    </FormDialog>
  )
}
