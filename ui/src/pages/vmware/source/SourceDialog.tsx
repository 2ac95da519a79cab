import { useState } from 'react'
import type { VmwareCertificate, VmwareSource } from '../../../../../mgmt/api-types.ts'
import { nameFrom } from '../../../../../mgmt/src/vms/import/name.rules.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useNavigateTo } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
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

/** Shows the certificate first: the password is only sent to a server whose certificate the user has accepted. */
export function SourceDialog({ existing, onClose }: { existing?: Tagged<VmwareSource>; onClose: () => void }) {
  const { config } = existing ?? {}
  const go = useNavigateTo()
  const [address, setAddress] = useState(config?.address ?? '')
  const [user, setUser] = useState(config?.user ?? '')
  const [password, setPassword] = useState('')
  const [name, setName] = useState(existing?.name ?? '')
  const [hosts, setHosts] = useState(config?.hostAddresses.map(each => `${each.host} ${each.address}`).join('\n') ?? '')
  const [accepted, setAccepted] = useState(config?.fingerprint)

  const save = useAction({
    title: 'Connect to VMware',
    run(server: Pick<VmwareCertificate, 'address' | 'fingerprint'>) {
      const { address, fingerprint } = server
      const body = { name: name.trim() || nameFrom(address), address, fingerprint, user }
      if (!existing) return api('POST', '/vmware-sources', { body: { ...body, password } })
      return api('PATCH', '/vmware-sources/{id}', {
        params: { id: existing.id },
        ifMatch: existing.etag,
        body: { ...body, hostAddresses: hostAddressesIn(hosts), ...(password && { password }) },
      })
    },
    refresh: [['vmware-sources']],
    onSuccess: ({ id }) => (existing ? onClose() : go(paths.vmwareSource(id))),
    quiet: true,
  })
  const inspect = useAction({
    title: 'Read the certificate',
    run: (typed: string) => api('GET', '/vmware-certificate', { query: { address: typed } }),
    onSuccess: found => found.fingerprint === config?.fingerprint && save.mutate(found),
    quiet: true,
  })
  const certificate = inspect.variables === address ? inspect.data : undefined
  const step = certificate ? save : inspect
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
      submit={step}
      onSubmit={() => (certificate ? save.mutate(certificate) : inspect.mutate(address))}
      requests={certificate ? () => save.mutate(certificate) : null}
      onClose={onClose}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Address" hint="vCenter, or a standalone ESXi host" error={errors.address}>
          <Input value={address} placeholder="vcenter.example.org" onChange={event => setAddress(event.target.value)} />
        </Field>
        <Field label="Name" hint="By default, its address" error={errors.name}>
          <Input value={name} onChange={event => setName(event.target.value)} />
        </Field>
        <Field label="User" hint="To assess, a read-only user is enough" error={errors.user}>
          <Input
            value={user}
            placeholder="administrator@vsphere.local"
            onChange={event => setUser(event.target.value)}
          />
        </Field>
        <Field label="Password" hint={existing && !isNew && 'Leave it empty to keep it'} error={errors.password}>
          <Input
            type="password"
            autoComplete="new-password"
            value={password}
            onChange={event => setPassword(event.target.value)}
          />
        </Field>
      </div>
      {existing && (
        <Field
          label="Addresses of ESXi hosts"
          hint="For hosts that cannot be reached by their names in vCenter: a name and an address on each line"
          error={Object.entries(errors).find(([field]) => field.startsWith('hostAddresses'))?.[1]}
        >
          <TextArea
            rows={2}
            mono
            value={hosts}
            placeholder="esx01.example.org 192.0.2.11"
            onChange={event => setHosts(event.target.value)}
          />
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
