import { useQuery } from '@tanstack/react-query'
import { Hourglass } from 'lucide-react'
import type { Change } from '../../../mgmt/api-types.ts'
import { useDenied } from '../api/can.ts'
import { confirmChange, isOpenChange, revertChange } from '../api/pending-change.ts'
import { queries } from '../api/queries.ts'
import { useNow } from '../components/Ago.tsx'
import { useAction } from '../components/useAction.ts'
import { Button } from '../ui/Button.tsx'
import { originOf } from '../util/paths.ts'

const LABELS: Partial<Record<Change['status'], string>> = {
  applying: 'is being applied…',
  confirming: 'is being confirmed…',
  reverting: 'is being reverted…',
}

function OpenChange({ change, readAt }: { change: Change; readAt: number }) {
  const denied = useDenied('settings:write')
  // Counts down locally, because the host may not be reachable.
  const passed = (useNow() - readAt) / 1000
  const refresh = [['hosts'], ['settings', 'one', 'certificate'], ['session']]
  const keep = useAction({ title: 'Confirm change', run: () => confirmChange(change.id), refresh, done: 'Confirmed' })
  const revert = useAction({ title: 'Revert change', run: () => revertChange(change.id), refresh })
  const waiting = change.status === 'waiting' && change.remainingSeconds !== null
  const left = Math.ceil(Math.max(0, (change.remainingSeconds ?? 0) - Math.max(0, passed)))
  const elsewhere = change.addresses.filter(address => address !== window.location.hostname)
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1.5 bg-warn-soft px-5 py-1.5 text-warn">
      <Hourglass aria-hidden className="size-3.5 shrink-0" />
      <p className="min-w-0 flex-1 basis-60 text-pretty">
        <strong className="font-medium">{change.title}</strong>{' '}
        {waiting ? (
          <>
            is pending and reverts in <span className="num">{left} s</span> unless you confirm it.
          </>
        ) : (
          LABELS[change.status]
        )}
        {elsewhere.length > 0 && (
          <>
            {' '}
            Confirm it from{' '}
            {elsewhere.map(address => (
              <a key={address} className="underline" href={originOf(address)}>
                {address}
              </a>
            ))}
            , the new address of the host.
          </>
        )}
        {waiting && change.kind === 'kernel' && ' Reverting shuts down its VMs and reboots the host.'}
        {waiting && change.kind === 'certificate' && (
          <>
            {' '}
            If your browser does not trust the new certificate yet, reload the page and accept it, then confirm the
            change.
          </>
        )}
      </p>
      {waiting && (
        <>
          <Button size="sm" disabledReason={denied} busy={keep.isPending} onClick={() => keep.mutate()}>
            Confirm change
          </Button>
          <Button size="sm" disabledReason={denied} busy={revert.isPending} onClick={() => revert.mutate()}>
            {change.kind === 'kernel' ? 'Revert and reboot' : 'Revert now'}
          </Button>
        </>
      )}
    </div>
  )
}

/** Shows pending changes on every page until they are confirmed or reverted. */
export function ChangeBanner() {
  const { data = [], dataUpdatedAt } = useQuery(queries.changes())
  return (
    <div role="status">
      {data.filter(isOpenChange).map(change => (
        <OpenChange key={change.id} change={change} readAt={dataUpdatedAt} />
      ))}
    </div>
  )
}
