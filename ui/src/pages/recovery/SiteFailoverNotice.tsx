import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { read } from '../../api/query.ts'
import { useSites } from '../../api/useSites.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { AllowStarts } from './AllowStarts.tsx'
import { useReversal, useUndo } from './failback-fields.tsx'
import { FAILOVER_KEY, PLAN_KEYS } from './plan-queries.ts'

type Props = { vm: Vm; onClose: () => void }

const refresh = [...PLAN_KEYS, FAILOVER_KEY]
/** Most of it changes at the other site, without an event here. */
const INTERVAL_MS = 10_000

function UndoVm({ vm: { id, name }, onClose }: Props) {
  const { body, fields, dialog } = useUndo(name)
  const run = () => api('POST', '/vms/{id}/actions/undo-failover', { params: { id }, body })
  const undo = useAction({ title: dialog.title, quiet: true, run, refresh, onSuccess: onClose })
  return (
    <FormDialog {...dialog} submit={undo} onClose={onClose}>
      {fields}
    </FormDialog>
  )
}

function ReverseVm({ vm: { id, name }, onClose }: Props) {
  const { body, fields, dialog } = useReversal(name)
  const run = () => api('POST', '/vms/{id}/actions/reverse-replication', { params: { id }, body })
  const reverse = useAction({ title: dialog.title, quiet: true, run, refresh, onSuccess: onClose })
  return (
    <FormDialog {...dialog} submit={reverse} onClose={onClose}>
      {fields}
    </FormDialog>
  )
}

/** The ways on for a VM that has come from another site, or that two sites have taken over. */
export function SiteFailoverNotice({ vm }: { vm: Vm }) {
  const { id } = vm
  const sites = useSites()
  const denied = useDenied('backups:write')
  const enabled = useMayEverywhere('backups:read') && sites.length > 0
  const query = read([...FAILOVER_KEY, id], '/vms/{id}/site-failover', { params: { id } })
  const { data } = useQuery({ ...query, enabled, refetchInterval: INTERVAL_MS })
  const [dialog, setDialog] = useState<'undo' | 'reverse'>()
  const props = { vm, onClose: () => setDialog(undefined) }
  const there = sites.find(site => site.id === data?.siteId)?.name ?? 'another site'
  if (data?.isContested)
    return (
      <Notice
        tone="bad"
        title={`Both this site and ${there} have taken this VM over`}
        actions={!vm.state.startLock && <AllowStarts vm={vm} />}
      >
        Each VM may have writes that the other lacks. Allow starts of the one that you want to keep; the other is then
        locked and disconnected.
      </Notice>
    )
  if (data?.status !== 'failed-over' && !data?.isUndone) return null
  const title = data.isUndone ? `${there} has taken this VM back` : `This VM has failed over from ${there}`
  return (
    <Notice tone="info" title={title}>
      <div className="flex flex-col items-start gap-2">
        {data.isUndone
          ? 'It is kept for what it has written. To make it a replica again, undo the failover and discard its changes.'
          : 'It is not replicated there. Reverse the replication to protect it and to fail back, or undo the failover.'}
        <span className="flex flex-wrap gap-1">
          {!data.isUndone && (
            <Button size="sm" disabledReason={denied} onClick={() => setDialog('reverse')}>
              Reverse replication…
            </Button>
          )}
          <Button size="sm" disabledReason={denied} onClick={() => setDialog('undo')}>
            Undo failover…
          </Button>
        </span>
      </div>
      {dialog === 'undo' && <UndoVm {...props} />}
      {dialog === 'reverse' && <ReverseVm {...props} />}
    </Notice>
  )
}
