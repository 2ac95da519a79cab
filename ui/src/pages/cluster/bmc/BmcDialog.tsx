import { useState } from 'react'
import type { Bmc, BmcTest, ClusterMember } from '../../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../../api/client.ts'
import { taggedPart } from '../../../api/current.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { useForm } from '../../../forms/useForm.ts'
import { Button } from '../../../ui/Button.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Switch } from '../../../ui/Switch.tsx'

export const PROTOCOLS = { redfish: 'Redfish', ipmi: 'IPMI' }
const CARDS = [
  { value: 'redfish', label: PROTOCOLS.redfish, description: 'HTTPS, port 443. Recommended' },
  { value: 'ipmi', label: PROTOCOLS.ipmi, description: 'IPMI 2.0 over LAN, UDP port 623' },
] as const

type Form = Pick<Bmc, 'protocol' | 'address' | 'user' | 'fingerprint' | 'powerOn'> & {
  password: string
  allowUnverified: boolean
}

function formOf(saved: Bmc | undefined): Form {
  const { protocol = 'redfish', address = '', user = '', fingerprint = null, powerOn = true } = saved ?? {}
  return { protocol, address, user, fingerprint, powerOn, password: '', allowUnverified: saved?.verified === false }
}

const settingsOf = ({ password, ...rest }: Form) => ({ ...rest, ...(password !== '' && { password }) })

type ResultProps = { result: BmcTest; name: string; form: Form; change: (fields: Partial<Form>) => void }

function Result({ result, name, form, change }: ResultProps) {
  const { untrustedFingerprint, problem, testedFrom, verified } = result
  if (untrustedFingerprint !== null)
    return (
      <Notice tone="warn" title="Verify the certificate of the BMC">
        <p>The password has not been sent yet. Compare this SHA-256 fingerprint with the one that the BMC shows.</p>
        <CopyText text={untrustedFingerprint} label="fingerprint" wrap />
      </Notice>
    )
  if (problem !== null)
    return (
      <Notice tone="bad" title={`The test from ${testedFrom} failed`}>
        {problem}
      </Notice>
    )
  if (verified)
    return (
      <Notice tone="info" title={`The test from ${testedFrom} succeeded`}>
        The BMC belongs to {name}, and reports that the power is on.
      </Notice>
    )
  return (
    <>
      <Notice tone="warn" title="The identity of the server cannot be verified">
        The BMC responds, but there is no UUID or serial number to compare. If it belongs to another server, fencing
        powers that one off, and VMs can run twice and corrupt their disks.
      </Notice>
      <Switch
        label={`This BMC belongs to ${name}`}
        checked={form.allowUnverified}
        onChange={allowUnverified => change({ allowUnverified })}
      />
    </>
  )
}

type Props = { member: ClusterMember; saved: Bmc | undefined; onClose: () => void }

/** Ends a save without a message of its own, because the result of the test says why. */
const NOT_PASSED = new Error('The BMC has not passed its test.')

/** Saving begins with a test, which may ask to confirm the certificate or the identity. */
export function BmcDialog({ member: { id, name }, saved, onClose }: Props) {
  const params = { id }
  const [result, setResult] = useState<BmcTest & { isSaving: boolean }>()
  async function check(draft: Form, isSaving: boolean) {
    setResult(undefined)
    const found = await api('POST', '/cluster/members/{id}/bmc/actions/test', {
      params,
      body: { settings: settingsOf(draft) },
    })
    setResult({ ...found, isSaving })
    return found.problem === null && (found.verified || draft.allowUnverified)
  }
  const test = useAction({
    title: `Test the BMC of ${name}`,
    quiet: true,
    run: (draft: Form) => check(draft, false),
    refresh: [['members']],
  })
  const put = (draft: Form, ifMatch = '*') =>
    api('PUT', '/cluster/members/{id}/bmc', { params, body: settingsOf(draft), ifMatch })
  const save = useForm({
    resource: { saved },
    async read() {
      const all = await getTagged('/cluster/bmcs')
      return taggedPart(all, { saved: all.items.find(({ hostId }) => hostId === id) })
    },
    toDraft: ({ saved }) => formOf(saved),
    async save(draft, { ifMatch }) {
      test.reset()
      if (!(await check(draft, true))) throw NOT_PASSED
      await put(draft, ifMatch)
    },
    refresh: [['members']],
    onSuccess: onClose,
  })
  const { draft: form, change } = save
  const error = test.error ?? (save.error === NOT_PASSED ? null : save.error)
  const changeAccess = (fields: Partial<Form>) => {
    change(fields)
    setResult(undefined)
    test.reset()
  }
  /** What was confirmed for one BMC does not apply to another. */
  const changeBmc = (fields: Partial<Form>) => changeAccess({ ...fields, fingerprint: null, allowUnverified: false })
  const untrusted = result?.untrustedFingerprint ?? null
  const trust = () => {
    change({ fingerprint: untrusted })
    if (result?.isSaving) save.mutateWith({ fingerprint: untrusted })
    else test.mutate({ ...form, fingerprint: untrusted })
  }
  const errors = fieldErrors(error)
  const errorOf = (field: keyof Form) => errors[`settings.${field}`] ?? errors[field]
  return (
    <FormDialog
      requests={() => put(form)}
      onClose={onClose}
      title={`BMC of ${name}`}
      description="The other hosts must be able to reach it. Testing and saving do not change the power state."
      action="Save"
      reason={untrusted === null ? null : 'Verify and trust the certificate first'}
      submit={{ ...save, error }}
      secondary={
        <>
          <Button busy={test.isPending} onClick={() => test.mutate(form)}>
            Test
          </Button>
          {untrusted !== null && (
            <Button variant="primary" onClick={trust}>
              Trust certificate
            </Button>
          )}
        </>
      }
    >
      <RadioCards label="Protocol" cards={CARDS} value={form.protocol} onChange={protocol => changeBmc({ protocol })} />
      <Field label="Address" hint="A name or an IP address, optionally with a port." error={errorOf('address')}>
        <Input value={form.address} onChange={event => changeBmc({ address: event.target.value })} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="User name" hint="It needs the role Operator." error={errorOf('user')}>
          <Input autoComplete="off" value={form.user} onChange={event => changeAccess({ user: event.target.value })} />
        </Field>
        <Field label="Password" hint={saved && 'Leave it empty to keep the current one.'} error={errorOf('password')}>
          <Input
            type="password"
            autoComplete="new-password"
            value={form.password}
            onChange={event => changeAccess({ password: event.target.value })}
          />
        </Field>
      </div>
      <Switch
        label="Power the host on again after fencing"
        checked={form.powerOn}
        onChange={powerOn => change({ powerOn })}
      />
      {result && <Result result={result} name={name} form={form} change={change} />}
    </FormDialog>
  )
}
