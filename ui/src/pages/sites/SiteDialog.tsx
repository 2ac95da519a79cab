import type { Site } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { FormerSiteField } from './FormerSites.tsx'
import { GrantFields, grantDraft, grantOf, NOTHING, whyNotGrant } from './GrantFields.tsx'

type Grant = Site['config']['accepts']

const draftOf = (site: Site | undefined, preset: Grant) => ({
  name: site?.name ?? '',
  address: site?.config.address ?? '',
  code: '',
  formerSite: '',
  ...grantDraft(site?.config.accepts ?? preset),
})

const bodyOf = ({ name, ...grant }: ReturnType<typeof draftOf>) => ({
  ...(name.trim() && { name: name.trim() }),
  accepts: grantOf(grant),
})

/** Pairs with a site, or edits one. */
export function SiteDialog({ site, preset = NOTHING, onClose }: { site?: Site; preset?: Grant; onClose: () => void }) {
  const connects = site?.config.address !== null
  const title = site ? `Edit ${site.name}` : 'Pair with site'
  const form = useForm({
    resource: site,
    read: byId('/sites/{id}'),
    toDraft: (current: Site | undefined) => draftOf(current, preset),
    create: draft => {
      const { address, code, formerSite } = draft
      return api('POST', '/sites', {
        body: { ...bodyOf(draft), address: address.trim(), code, ...(formerSite && { formerSite }) },
      })
    },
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
      {!site && <FormerSiteField {...form.field('formerSite')} />}
      <GrantFields value={form.draft} onChange={form.change} />
    </FormDialog>
  )
}
