import { useQuery } from '@tanstack/react-query'
import { Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { SecondFactor, TwoFactorStatus } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { twoFactorStatus } from '../../api/user-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { AddFactor } from '../../components/two-factor/AddFactor.tsx'
import { PasswordDialog } from '../../components/two-factor/PasswordDialog.tsx'
import { RecoveryCodes } from '../../components/two-factor/RecoveryCodes.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'

type Open = { remove?: SecondFactor; replaceCodes?: true; recoveryCodes?: string[] }

function Factors({
  status: { factors, required, recoveryCodesLeft },
  refresh,
}: {
  status: TwoFactorStatus
  refresh: () => void
}) {
  const [{ remove, replaceCodes, recoveryCodes }, setOpen] = useState<Open>({})
  const close = () => {
    setOpen({})
    refresh()
  }
  const isLast = factors.length === 1
  return (
    <Card title="Two-factor authentication" padded={false}>
      <SimpleTable
        label="Second factors"
        head={['Name', 'Works at', 'Added', '']}
        empty="Your account is protected by its password only."
        rows={factors.map(factor => ({
          key: factor.id,
          cells: [
            factor.name,
            factor.site ?? 'all hosts',
            <Ago key="added" at={factor.createdAt} />,
            <div key="actions" className="flex justify-end">
              <IconButton
                label={`Remove ${factor.name}`}
                icon={<Trash2 />}
                disabledReason={required && isLast ? 'A second factor is required. Add another one first.' : null}
                onClick={() => setOpen({ remove: factor })}
              />
            </div>,
          ],
        }))}
      />
      <div className="flex flex-wrap items-center gap-2 border-t p-3">
        <AddFactor hasApp={factors.some(({ type }) => type === 'totp')} onDone={refresh} />
        {factors.length > 0 && (
          <>
            <Button onClick={() => setOpen({ replaceCodes: true })}>Replace recovery codes</Button>
            <span className="text-ink-2">{recoveryCodesLeft} left</span>
          </>
        )}
      </div>
      {remove && (
        <PasswordDialog
          title={`Remove ${remove.name}`}
          description={isLast ? 'This turns off two-factor authentication.' : 'Your other factors keep working.'}
          action="Remove"
          run={password =>
            api('POST', '/account/two-factor/actions/remove-factor', { body: { password, factor: remove.id } })
          }
          onSuccess={close}
          onClose={close}
        />
      )}
      {replaceCodes && (
        <PasswordDialog
          title="Replace recovery codes"
          description="Your current codes stop working."
          action="Replace"
          run={password => api('POST', '/account/two-factor/actions/replace-recovery-codes', { body: { password } })}
          onSuccess={codes => setOpen(codes)}
          onClose={close}
        />
      )}
      {recoveryCodes && <RecoveryCodes codes={recoveryCodes} onClose={close} />}
    </Card>
  )
}

/** The second factors of the user who is logged in. */
export function TwoFactorCard() {
  const query = useQuery(twoFactorStatus())
  return (
    <QueryState query={query} what="your second factors">
      {status => status.available && <Factors status={status} refresh={() => void query.refetch()} />}
    </QueryState>
  )
}
