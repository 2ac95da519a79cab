import { useState } from 'react'
import type { VmwareCertificate, VmwareSource } from '../../../../../mgmt/api-types.ts'
import { nameFrom } from '../../../../../mgmt/src/vms/import/name.rules.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useNavigateTo } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { paths } from '../../../util/paths.ts'
import { formatDateTime } from '../../../util/time.ts'

export const Fingerprint = ({ value }: { value: string }) => (
  <span className="font-mono text-xs break-all">{value}</span>
)

const propertiesOf = ({ subject, issuer, validTo, fingerprint, sha1Fingerprint }: VmwareCertificate) => [
  { label: 'Issued to', value: subject },
  { label: 'Issued by', value: issuer },
  { label: 'Valid until', value: formatDateTime(validTo) },
  { label: 'SHA-256', value: <Fingerprint value={fingerprint} /> },
  { label: 'SHA-1', value: <Fingerprint value={sha1Fingerprint} /> },
]

const hostAddressesIn = (text: string) =>
  text.split('\n').flatMap(line => {
    const [host, ...rest] = line.split(/[\s=,;]+/).filter(Boolean)
    return host === undefined ? [] : { host, address: rest.join(' ') }
  })

const draftOf = (source: VmwareSource | undefined) => ({
  address: source?.config.address ?? '',
  user: source?.config.user ?? '',
  password: '',
  name: source?.name ?? '',
  hostAddresses: source?.config.hostAddresses.map(each => `${each.host} ${each.address}`).join('\n') ?? '',
  fingerprint: source?.config.fingerprint ?? '',
})

const bodyOf = ({ name, address, fingerprint, user }: ReturnType<typeof draftOf>) => ({
  name: name.trim() || nameFrom(address),
  address,
  fingerprint,
  user,
})

/** Shows the certificate first: the password is only sent to a server whose certificate the user has accepted. */
export function SourceDialog({ existing, onClose }: { existing?: Tagged<VmwareSource>; onClose: () => void }) {
  const { config } = existing ?? {}
  const go = useNavigateTo()
  const [accepted, setAccepted] = useState(config?.fingerprint)

  const form = useForm({
    resource: existing,
    read: byId('/vmware-sources/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/vmware-sources', { body: { ...bodyOf(draft), password: draft.password } }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/vmware-sources/{id}', {
        params: { id: current.id },
        body: {
          ...bodyOf(draft),
          hostAddresses: hostAddressesIn(draft.hostAddresses),
          ...(draft.password && { password: draft.password }),
        },
        ifMatch,
      }),
    refresh: [['vmware-sources']],
    onSuccess: ({ id }) => (existing ? onClose() : go(paths.vmwareSource(id))),
  })
  const { address, user, password } = form.draft
  const saveFor = ({ address, fingerprint }: VmwareCertificate) => form.mutateWith({ address, fingerprint })
  const inspect = useAction({
    title: 'Read the certificate',
    run: (typed: string) => api('GET', '/vmware-certificate', { query: { address: typed } }),
    onSuccess: found => found.fingerprint === config?.fingerprint && saveFor(found),
    quiet: true,
  })
  const certificate = inspect.variables === address ? inspect.data : undefined
  const step = certificate ? form : inspect
  const errors = fieldErrors(step.error)
  const isNew = certificate !== undefined && certificate.fingerprint !== config?.fingerprint
  const reason = [
    !address.trim() && 'Enter the address',
    !user.trim() && 'Enter the user',
    !password && (isNew || !existing) && 'Enter the password',
    isNew && certificate.fingerprint !== accepted && 'Accept the certificate',
  ].find(Boolean)

  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Connect to VMware'}
      action={existing ? 'Save' : certificate ? 'Connect' : 'Continue'}
      reason={reason || null}
      submit={{ ...step, isChanged: form.isChanged }}
      onSubmit={() => (certificate ? saveFor(certificate) : inspect.mutate(address))}
      requests={certificate ? () => saveFor(certificate) : null}
      onClose={onClose}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Address" hint="vCenter, or a standalone ESXi host" error={errors.address}>
          <Input placeholder="vcenter.example.org" {...form.text('address')} />
        </Field>
        <Field label="Name" hint="By default, its address" error={errors.name}>
          <Input {...form.text('name')} />
        </Field>
        <Field label="User" hint="To assess, a read-only user is enough" error={errors.user}>
          <Input placeholder="administrator@vsphere.local" {...form.text('user')} />
        </Field>
        <Field label="Password" hint={existing && !isNew && 'Leave it empty to keep it'} error={errors.password}>
          <Input type="password" autoComplete="new-password" {...form.text('password')} />
        </Field>
      </div>
      {existing && (
        <Field
          label="Addresses of ESXi hosts"
          hint="For hosts that cannot be reached by their names in vCenter: a name and an address on each line"
          error={Object.entries(errors).find(([field]) => field.startsWith('hostAddresses'))?.[1]}
        >
          <TextArea rows={2} mono placeholder="esx01.example.org 192.0.2.11" {...form.text('hostAddresses')} />
        </Field>
      )}
      {isNew && (
        <>
          {existing && <Notice tone="warn">This is not the certificate that was accepted before.</Notice>}
          <PropertiesTable items={propertiesOf(certificate)} />
          <Checkbox
            autoFocus
            label="Accept this certificate"
            hint="Compare a fingerprint with the one on the console of the server. Only a server with this certificate gets the password."
            checked={accepted === certificate.fingerprint}
            onChange={isChecked => setAccepted(isChecked ? certificate.fingerprint : undefined)}
          />
        </>
      )}
    </FormDialog>
  )
}
