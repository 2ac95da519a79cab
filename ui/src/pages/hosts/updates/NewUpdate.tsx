import { useQuery } from '@tanstack/react-query'
import { HardDriveDownload, Link2, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Host, HostUpdate, TaskAccepted } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { isOpen, TASK_TONES, taskShare } from '../../../api/task-state.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { CancelTask } from '../../../components/TaskRow.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Form } from '../../../forms/Form.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatBytes } from '../../../util/units.ts'
import { SendFile } from './SendFile.tsx'

/** Progress of a task until it ends. */
export function Progress({ taskId, label }: { taskId: string; label: string }) {
  const { data: task } = useQuery({
    ...queries.task(taskId),
    refetchInterval: query => (query.state.data && !isOpen(query.state.data) ? false : 1000),
  })
  if (!task || task.status === 'succeeded') return null
  const open = isOpen(task)
  return (
    <div className="flex flex-col gap-2" role="status">
      <span className="flex items-center gap-3">
        <StateBadge {...TASK_TONES[task.status]} busy={open} />
        {task.error && <span className="min-w-0 flex-1 text-bad">{task.error.message}</span>}
        {open && <CancelTask task={task} />}
      </span>
      {open && <ProgressBar label={label} value={taskShare(task)} />}
    </div>
  )
}

/** Downloads an update to the host. */
function FromAddress({ host, denied }: { host: Host; denied: string | null }) {
  const [url, setUrl] = useState('')
  const [taskId, setTaskId] = useState<string>()
  const fetchIt = useAction<void, TaskAccepted>({
    title: 'Download the update',
    quiet: true,
    run: () => api('POST', '/hosts/{id}/update/actions/fetch', { params: { id: host.id }, body: { url } }),
    refresh: [['tasks']],
    onSuccess: task => setTaskId(task.taskId),
  })
  const reason = denied ?? (/^https?:\/\/./.test(url) ? null : 'Enter a URL that begins with https://')
  const submit = () => {
    if (reason === null) fetchIt.mutate()
  }
  return (
    <Form submit={fetchIt} onSubmit={submit} className="flex flex-col gap-3">
      <Field label="Or from a URL" hint="The host downloads the file directly.">
        <Input value={url} placeholder="https://" onChange={event => setUrl(event.target.value)} />
      </Field>
      <FormError error={fetchIt.error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" icon={<Link2 />} busy={fetchIt.isPending} disabledReason={reason}>
          Download
        </Button>
        <CopyAs reason={reason} />
      </div>
      {taskId && <Progress taskId={taskId} label="Downloading the update" />}
    </Form>
  )
}

/** A verified update that can be installed. */
function Staged({
  host,
  update,
  staged,
}: {
  host: Host
  update: HostUpdate
  staged: NonNullable<HostUpdate['staged']>
}) {
  const denied = useDenied('settings:write')
  const [allowOlder, setAllowOlder] = useState(false)
  const [taskId, setTaskId] = useState<string>()
  const install = useAction<void, TaskAccepted>({
    title: `Install version ${staged.version}`,
    run: () => api('POST', '/hosts/{id}/update/actions/install', { params: { id: host.id }, body: { allowOlder } }),
    refresh: [['tasks']],
    onSuccess: task => setTaskId(task.taskId),
  })
  const discard = useAction({
    title: 'Discard the update',
    run: () => api('DELETE', '/hosts/{id}/update/bundle', { params: { id: host.id } }),
    done: 'Update discarded',
    refresh: [['hosts']],
  })
  const onTrial = update.isOnTrial ? 'Wait until the running version is healthy, or roll back first' : null
  const older = staged.isOlder && !allowOlder ? 'Confirm the downgrade first' : null
  return (
    <div className="flex flex-col gap-4">
      <PropertiesTable
        items={[
          { label: 'Version', value: <span className="num">{staged.version}</span> },
          { label: 'Size', value: <span className="num">{formatBytes(staged.sizeBytes)}</span> },
          { label: 'Signature', value: <StateBadge tone="ok" label="Verified" /> },
        ]}
      />
      {staged.obstacle && <Notice tone="warn">{staged.obstacle}</Notice>}
      {staged.isOlder && !staged.obstacle && (
        <Checkbox
          label={`Install even though it is older than ${update.running}`}
          hint="An older version may not be able to read data that newer versions have stored."
          checked={allowOlder}
          onChange={setAllowOlder}
        />
      )}
      <p className="text-xs text-pretty text-ink-3">
        It is installed alongside the running version; virtual machines keep running. It takes effect at the next
        restart.
      </p>
      <div className="flex flex-wrap gap-2">
        <Button
          variant="primary"
          icon={<HardDriveDownload />}
          busy={install.isPending}
          disabledReason={denied ?? staged.obstacle ?? onTrial ?? older}
          onClick={() => install.mutate()}
        >
          Install
        </Button>
        <Button icon={<Trash2 />} busy={discard.isPending} disabledReason={denied} onClick={() => discard.mutate()}>
          Discard
        </Button>
      </div>
      {taskId && <Progress taskId={taskId} label="Installing the update" />}
    </div>
  )
}

/** Provides an update, or shows the staged one. */
export function NewUpdate({ host, update }: { host: Host; update: HostUpdate }) {
  const denied = useDenied('settings:write')
  return (
    <Card title="New version">
      <div className="py-1">
        {update.staged === null ? (
          <div className="flex flex-col gap-6">
            <p className="text-pretty text-ink-2">
              An update is one signed file that ends in <code>.lqxupdate</code>. It is verified before anything is
              installed.
            </p>
            <SendFile
              path="/hosts/{id}/update/bundle"
              hostId={host.id}
              what="update"
              accept=".lqxupdate"
              denied={denied}
            />
            <FromAddress host={host} denied={denied} />
          </div>
        ) : (
          <Staged host={host} update={update} staged={update.staged} />
        )}
      </div>
    </Card>
  )
}
