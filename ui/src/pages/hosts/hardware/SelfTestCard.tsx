import { useQuery } from '@tanstack/react-query'
import { Download, Stethoscope } from 'lucide-react'
import { useState } from 'react'
import type { Host, SelfTestCheck, SelfTestResult } from '../../../../../mgmt/api-types.ts'
import { STATUS_LABELS, tallyOf } from '../../../../../mgmt/src/self-test/verdict.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api, apiUrl } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { TaskProgress } from '../../../components/TaskProgress.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button, buttonClass } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'

const TONES = { passed: 'ok', warning: 'warn', failed: 'bad', skipped: 'neutral', incomplete: 'neutral' } as const

const Status = ({ of }: { of: keyof typeof TONES }) => <StateBadge tone={TONES[of]} label={STATUS_LABELS[of]} />

function RunDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const networks = (useQuery(queries.networks()).data ?? []).filter(
    ({ state }) => (state.hostId ?? host.id) === host.id,
  )
  const hasOthers = (useQuery(queries.hosts()).data?.length ?? 0) > 1
  const [guests, setGuests] = useState(true)
  const [migration, setMigration] = useState(true)
  const [chosenId, setChosenId] = useState<string>()
  const networkId = chosenId ?? (networks.find(({ name }) => name === 'uplink') ?? networks[0])?.id
  const title = `Run self-test on ${host.name}`
  const run = useAction({
    title,
    quiet: true,
    run: () =>
      api('POST', '/hosts/{id}/self-test/actions/run', {
        params: { id: host.id },
        body: { guests, migration, ...(networkId && { networkId }) },
      }),
    refresh: [['hosts', 'one', host.id, 'self-test'], ['tasks']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={title}
      description="It takes a few minutes. Your VMs keep running."
      action="Run"
      submit={run}
      onClose={onClose}
    >
      <Checkbox
        label="Boot test VMs"
        hint="One at a time, with up to 512 MiB of memory. They are deleted afterwards."
        checked={guests}
        onChange={setGuests}
      />
      {guests && (
        <Field label="Network" hint="A test VM asks for an address by DHCP in this network.">
          <Select
            options={networks.map(({ id, name }) => ({ value: id, label: name }))}
            value={networkId ?? ''}
            onChange={setChosenId}
          />
        </Field>
      )}
      {guests && hasOthers && (
        <Checkbox label="Live migrate a test VM to each host, and back" checked={migration} onChange={setMigration} />
      )}
    </FormDialog>
  )
}

function Checks({ checks }: { checks: readonly SelfTestCheck[] }) {
  return (
    <ul className="empty:hidden">
      {checks.map(({ name, title, status, message, remedy }) => (
        <li key={name} className="grid items-start gap-x-4 border-t py-2 md:grid-cols-[5.5rem_13rem_minmax(0,1fr)]">
          <Status of={status} />
          <span className="font-medium">{title}</span>
          <span className="break-words">
            {message}
            {remedy && <span className="block text-ink-3">{remedy}</span>}
          </span>
        </li>
      ))}
    </ul>
  )
}

/** Findings come first. The other checks are folded away, because the inventory follows on the page. */
function Result({ host, result, isRunning }: { host: Host; result: SelfTestResult; isRunning: boolean }) {
  const { failed = [], warning = [], passed = [], skipped = [] } = Object.groupBy(result.checks, ({ status }) => status)
  return (
    <>
      <p className="flex flex-wrap items-center gap-x-4 gap-y-2">
        {!isRunning && <Status of={result.status} />}
        <span className="mr-auto text-ink-2">
          {tallyOf(result.checks)}. Started <Ago at={result.startedAt} />.
        </span>
        {!isRunning && (
          <a
            href={apiUrl('/hosts/{id}/self-test/report', { params: { id: host.id } })}
            download
            title="Without serial numbers, addresses and host names"
            className={buttonClass('default', 'md')}
          >
            <Download />
            Download report
          </a>
        )}
      </p>
      <Checks checks={[...failed, ...warning]} />
      <details>
        <summary className="cursor-pointer pb-2 text-ink-2">Passed and skipped checks</summary>
        <Checks checks={[...passed, ...skipped]} />
      </details>
    </>
  )
}

export function SelfTestCard({ host }: { host: Host }) {
  const query = useQuery(queries.selfTest(host.id))
  const reason = useDenied('settings:write') ?? (query.data?.taskId ? 'The self-test is running' : null)
  const [isAsking, setAsking] = useState(false)
  const run = (
    <Button icon={<Stethoscope />} disabledReason={reason} onClick={() => setAsking(true)}>
      Run self-test
    </Button>
  )
  return (
    <Card title="Self-test" actions={run}>
      <QueryState query={query} what="the self-test">
        {({ taskId, result }) => (
          <div className="flex flex-col gap-3">
            {taskId && <TaskProgress taskId={taskId} label="Self-test" />}
            {result && <Result host={host} result={result} isRunning={taskId !== null} />}
            {!taskId && !result && (
              <p className="text-ink-2">
                The self-test checks drivers, firmware settings and disks, and boots test VMs. Run it on a new server,
                and after a firmware update.
              </p>
            )}
          </div>
        )}
      </QueryState>
      {isAsking && <RunDialog host={host} onClose={() => setAsking(false)} />}
    </Card>
  )
}
