import { useQueryClient } from '@tanstack/react-query'
import { KeyRound, Smartphone } from 'lucide-react'
import { useState } from 'react'
import type { FactorAdded, TotpEnrolment } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { Button } from '../../ui/Button.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { QrCode } from '../../ui/QrCode.tsx'
import { FormDialog } from '../FormDialog.tsx'
import { useAction } from '../useAction.ts'
import { PasswordDialog } from './PasswordDialog.tsx'
import { createPasskey, whyNoPasskeys } from './passkeys.ts'
import { RecoveryCodes } from './RecoveryCodes.tsx'

type DialogProps = { title: string; onSuccess: (added: FactorAdded) => void; onClose: () => void }

function AddApp({ onSuccess, ...dialog }: DialogProps) {
  const [enrolment, setEnrolment] = useState<TotpEnrolment>()
  const [code, setCode] = useState('')
  const add = useAction({
    title: dialog.title,
    quiet: true,
    run: () => api('POST', '/account/two-factor/actions/add-totp', { body: { code } }),
    onSuccess,
  })
  if (enrolment === undefined) {
    return (
      <PasswordDialog
        {...dialog}
        description="Any app for time-based one-time passwords (TOTP) works."
        action="Continue"
        run={password => api('POST', '/account/two-factor/actions/begin-totp', { body: { password } })}
        onSuccess={setEnrolment}
      />
    )
  }
  return (
    <FormDialog
      requests={null}
      size="sm"
      {...dialog}
      description="Scan the QR code with the app, or enter the setup key."
      action="Verify"
      submit={add}
    >
      <QrCode text={enrolment.uri} label="QR code for the authenticator app" />
      <CopyText text={enrolment.secret} label="setup key" wrap evident />
      <Field label="Code from the app">
        <Input
          mono
          inputMode="numeric"
          autoComplete="one-time-code"
          required
          value={code}
          onChange={event => setCode(event.target.value)}
        />
      </Field>
    </FormDialog>
  )
}

function AddPasskey(dialog: DialogProps) {
  const [name, setName] = useState('Passkey')
  const add = async (password: string) => {
    const { options } = await api('POST', '/account/two-factor/actions/begin-passkey', { body: { password } })
    return await api('POST', '/account/two-factor/actions/add-passkey', {
      body: { name, passkey: await createPasskey(options) },
    })
  }
  return (
    <PasswordDialog
      {...dialog}
      description={`It works only at ${window.location.hostname}.`}
      action="Continue"
      run={add}
    >
      <Field label="Name" hint="For example, the device or security key that stores it.">
        <Input required maxLength={63} value={name} onChange={event => setName(event.target.value)} />
      </Field>
    </PasswordDialog>
  )
}

/** The buttons that add a second factor, with their dialogs. */
export function AddFactor({ hasApp, onDone }: { hasApp: boolean; onDone: () => void }) {
  const client = useQueryClient()
  const [open, setOpen] = useState<'app' | 'passkey' | FactorAdded>()
  const finish = () => {
    setOpen(undefined)
    onDone()
  }
  const handlers = {
    onClose: () => setOpen(undefined),
    onSuccess(added: FactorAdded) {
      client.setQueryData(queries.session().queryKey, storeToken(added.session))
      if (added.recoveryCodes.length > 0) setOpen(added)
      else finish()
    },
  }
  const appTitle = hasApp ? 'Replace authenticator app' : 'Add authenticator app'
  return (
    <>
      <Button icon={<Smartphone />} onClick={() => setOpen('app')}>
        {appTitle}
      </Button>
      <Button icon={<KeyRound />} disabledReason={whyNoPasskeys()} onClick={() => setOpen('passkey')}>
        Add passkey
      </Button>
      {open === 'app' && <AddApp title={appTitle} {...handlers} />}
      {open === 'passkey' && <AddPasskey title="Add passkey" {...handlers} />}
      {typeof open === 'object' && <RecoveryCodes codes={open.recoveryCodes} onClose={finish} />}
    </>
  )
}
