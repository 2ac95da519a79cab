import { useQuery } from '@tanstack/react-query'
import { SquareTerminal } from 'lucide-react'
import { lazy, Suspense, useCallback, useState } from 'react'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { IDLE_MINUTES } from '../../../../../mgmt/src/host/terminal/terminal.rules.ts'
import { useSession } from '../../../api/can.ts'
import { read } from '../../../api/query.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Form } from '../../../forms/Form.tsx'
import { Button } from '../../../ui/Button.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SkeletonPage } from '../../../ui/Skeleton.tsx'

const HostShell = lazy(() => import('./HostShell.tsx'))

/** The console menu enables the terminal without an event. */
const POLL_MS = 5000

/** A root shell on the host, for an administrator who authenticates again. */
export function TerminalTab({ host }: { host: Host }) {
  const { id, name } = host
  const query = useQuery({
    ...read(['hosts', id, 'terminal'], '/hosts/{id}/terminal', { params: { id } }),
    refetchInterval: POLL_MS,
  })
  const hint = useSession()?.hasPassword ? undefined : 'Leave it empty if you use single sign-on.'
  const [password, setPassword] = useState('')
  const [isOpen, setOpen] = useState(false)
  const [refusal, setRefusal] = useState<string>()
  const close = useCallback((reason?: string) => {
    setOpen(false)
    setPassword('')
    setRefusal(reason)
  }, [])

  if (isOpen)
    return (
      <Suspense fallback={<SkeletonPage label="Loading the terminal" />}>
        <HostShell host={host} password={password || undefined} onClose={close} />
      </Suspense>
    )
  return (
    <QueryState query={query} what="the terminal">
      {({ enabled }) =>
        enabled ? (
          <Form onSubmit={() => setOpen(true)} className="mx-auto flex w-full max-w-110 flex-col gap-4 px-5 py-10">
            <Notice tone="warn" title={`A root shell can damage ${name} and its cluster`}>
              Opening it is recorded. It ends when you leave this tab, or after {IDLE_MINUTES} idle minutes.
            </Notice>
            <Field label="Your password" hint={hint} error={refusal}>
              <Input
                data-auxiliary
                type="password"
                autoComplete="current-password"
                autoFocus={refusal !== undefined}
                value={password}
                onChange={event => setPassword(event.target.value)}
              />
            </Field>
            <Button type="submit" variant="primary" icon={<SquareTerminal />}>
              Open terminal
            </Button>
          </Form>
        ) : (
          <EmptyState icon={<SquareTerminal />} title="The terminal is disabled">
            To enable it, press Enter on the screen or serial console of {name}, and choose “Terminal in the web UI”.
          </EmptyState>
        )
      }
    </QueryState>
  )
}
