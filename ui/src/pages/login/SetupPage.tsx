import { useQuery, useQueryClient } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { SetupRequest } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { FormError } from '../../components/FormError.tsx'
import { focusFirstError } from '../../components/focus.ts'
import { Redirect, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { SkeletonPage } from '../../ui/Skeleton.tsx'
import { paths } from '../../util/paths.ts'
import { hostNameProblem, isUnnamed } from '../cluster/host-name.ts'
import { AuthFrame } from './AuthFrame.tsx'
import { JoinForm } from './JoinForm.tsx'
import { NewPassword } from './NewPassword.tsx'
import { MIN_LENGTH } from './password-rules.ts'

function SetupForm({ suggestedName }: { suggestedName: string }) {
  const [setupCode, setSetupCode] = useState('')
  const [password, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const [hostName, setHostName] = useState(isUnnamed(suggestedName) ? '' : suggestedName)
  const client = useQueryClient()
  const go = useNavigateTo()
  const [sent, setSent] = useState(false)
  const nameError = hostNameProblem(hostName, sent)
  const ready =
    setupCode.trim() !== '' &&
    password.length >= MIN_LENGTH &&
    password === repeated &&
    hostNameProblem(hostName, true) === undefined
  const setup = useAction({
    title: 'Set up this host',
    quiet: true,
    run: () => {
      const body: SetupRequest = { setupCode: setupCode.trim(), password, hostName }
      return api('POST', '/setup', { body })
    },
    onSuccess: session => {
      client.clear()
      client.setQueryData(queries.session().queryKey, storeToken(session))
      go(paths.dashboard())
    },
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    setSent(true)
    if (ready) setup.mutate()
    else focusFirstError()
  }
  return (
    <form noValidate onSubmit={submit} className="flex flex-col gap-4">
      <Field
        label="Setup code"
        hint="Shown on the host's screen and on its serial console."
        error={sent && setupCode.trim() === '' ? 'Enter the code shown on the host.' : undefined}
      >
        <Input
          name="setup-code"
          mono
          required
          autoFocus
          autoCapitalize="characters"
          value={setupCode}
          onChange={event => setSetupCode(event.target.value)}
        />
      </Field>
      <NewPassword
        label="Administrator's password"
        password={password}
        repeated={repeated}
        onPassword={setPassword}
        onRepeated={setRepeated}
        required={sent}
      />
      <Field label="Host name" hint="This machine's name on the network." error={nameError}>
        <Input name="host-name" required value={hostName} onChange={event => setHostName(event.target.value)} />
      </Field>
      <FormError error={setup.error} />
      <Button type="submit" variant="primary" size="lg" busy={setup.isPending}>
        Set up this host
      </Button>
    </form>
  )
}

const OtherWay = ({ label, onClick }: { label: string; onClick: () => void }) => (
  <p className="mt-4 text-center">
    <Button variant="ghost" onClick={onClick}>
      {label}
    </Button>
  </p>
)

/** First page of a new host: asks for the setup code, a password and a host name, or for a cluster to join. */
export function SetupPage() {
  usePage('Set up')
  const [joins, setJoins] = useState(false)
  const setup = useQuery(queries.setup())
  if (setup.isError) return <QueryError query={setup} what="the state of this host" page />
  if (!setup.data) return <SkeletonPage />
  if (!setup.data.required) return <Redirect href={paths.login()} />
  if (joins) {
    return (
      <AuthFrame
        title="Join a cluster"
        text="This host will use the cluster’s accounts and be managed with the other hosts."
      >
        <JoinForm currentName={setup.data.hostName} />
        <OtherWay label="Set up a standalone host instead" onClick={() => setJoins(false)} />
      </AuthFrame>
    )
  }
  return (
    <AuthFrame title="Set up this host" text="Fill in this form, and the host is ready for virtual machines.">
      <SetupForm suggestedName={setup.data.hostName} />
      <OtherWay label="Join a cluster instead" onClick={() => setJoins(true)} />
    </AuthFrame>
  )
}
