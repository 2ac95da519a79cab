import { useState } from 'react'
import type { Site } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { useGuardedEdit } from '../../api/useGuardedEdit.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { useGrant } from './useGrant.tsx'

/** Pairs with a site, or edits one. */
export function SiteDialog({ site, onClose }: { site?: Site; onClose: () => void }) {
  const [name, setName] = useState(site?.name ?? '')
  const [address, setAddress] = useState(site?.config.address ?? '')
  const [code, setCode] = useState('')
  // The site that connects is usually a branch, which the other one manages.
  const { accepts, reason, inputs } = useGrant(site?.config.accepts ?? { role: 'administrator', replicas: null })
  const guarded = useGuardedEdit('sites', site)
  const connects = site?.config.address !== null
  const title = site ? `Edit ${site.name}` : 'Pair with site'
  const save = useAction({
    title,
    run() {
      const common = { ...(name.trim() && { name: name.trim() }), accepts }
      if (!site) return api('POST', '/sites', { body: { ...common, address: address.trim(), code } })
      const body = { ...common, ...(connects && { address: address.trim() }) }
      return guarded(body, ifMatch => api('PATCH', '/sites/{id}', { params: { id: site.id }, body, ifMatch }))
    },
    refresh: [['sites']],
    onSuccess: onClose,
    quiet: true,
  })
  const errors = fieldErrors(save.error)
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
      reason={missing || reason}
      submit={save}
      onClose={onClose}
    >
      {connects && (
        <Field
          label="Address"
          hint="The name or IP address of any host of the other site."
          error={errors.address}
          required
        >
          <Input value={address} placeholder="hq.example.com" onChange={event => setAddress(event.target.value)} />
        </Field>
      )}
      {!site && (
        <Field label="Pairing code" error={errors.code} required>
          <Input mono autoComplete="off" value={code} onChange={event => setCode(event.target.value)} />
        </Field>
      )}
      <Field label="Name" error={errors.name}>
        <Input
          value={name}
          placeholder={site?.name ?? 'By default, the name of its cluster or host'}
          onChange={event => setName(event.target.value)}
        />
      </Field>
      {inputs}
    </FormDialog>
  )
}
