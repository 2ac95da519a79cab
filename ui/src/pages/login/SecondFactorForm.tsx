import { type FormEvent, useState } from 'react'
import type { Session } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { ApiFailure } from '../../api/errors.ts'
import { FormError } from '../../components/FormError.tsx'
import { signWithPasskey } from '../../components/two-factor/passkeys.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

/** The second factors that a user can use here. */
type Offer = { totp: boolean; passkey: PublicKeyCredentialRequestOptionsJSON | null; passkeySites: string[] }

export const offerIn = (error: unknown): Offer | undefined =>
  error instanceof ApiFailure && error.code === 'second_factor_required' ? (error.details as Offer) : undefined

type Props = {
  offer: Offer
  credentials: { username: string; password: string; newPassword?: string }
  onSuccess: (session: Session) => void
  onBack: () => void
}

export function SecondFactorForm({ offer: { totp, passkey, passkeySites }, credentials, onSuccess, onBack }: Props) {
  const [code, setCode] = useState('')
  const login = useAction({
    title: 'Log in',
    quiet: true,
    run: async (options: Offer['passkey']) => {
      const proof = options === null ? { code } : { passkey: await signWithPasskey(options) }
      return await api('POST', '/session', { body: { ...credentials, ...proof } })
    },
    onSuccess,
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    login.mutate(null)
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      {passkey && (
        <Button
          variant="primary"
          size="lg"
          busy={login.isPending && login.variables !== null}
          onClick={() => login.mutate(passkey)}
        >
          Use a passkey
        </Button>
      )}
      {!passkey && passkeySites.length > 0 && (
        <p className="text-ink-2">Your passkeys work only at {passkeySites.join(', ')}.</p>
      )}
      <Field
        label={totp ? 'Code' : 'Recovery code'}
        hint={totp ? 'From your authenticator app, or a recovery code.' : undefined}
      >
        <Input
          mono
          autoComplete="one-time-code"
          autoCapitalize="none"
          required
          autoFocus
          value={code}
          onChange={event => setCode(event.target.value)}
        />
      </Field>
      <FormError error={login.error} />
      <Button
        type="submit"
        {...(!passkey && { variant: 'primary' })}
        size="lg"
        busy={login.isPending && login.variables === null}
      >
        Verify
      </Button>
      <Button variant="ghost" onClick={onBack}>
        Back
      </Button>
    </form>
  )
}
