import { useQuery } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import type { Acme, AcmeUpdate } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { isOpen } from '../../api/task-state.ts'
import { Ago } from '../../components/Ago.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatDateTime } from '../../util/time.ts'
import { ConfirmWithin } from '../hosts/network/ConfirmWithin.tsx'
import { AcmeForm } from './AcmeForm.tsx'

const REFRESH = [['settings', 'one', 'certificate']] as const

function badge({ config, state }: Acme) {
  if (!config.enabled) return <StateBadge tone="neutral" label="Off" />
  if (!state.inPlace)
    return <StateBadge tone="warn" label="The current certificate was not requested with these settings" />
  return <StateBadge tone="ok" label="Active, renews automatically" />
}

function State({ acme }: { acme: Acme }) {
  const { lastOrder, nextRenewal, problem, names } = acme.state
  return (
    <>
      {problem && (
        <Notice tone="bad" title="The last request failed">
          {problem.message} (<Ago at={problem.at} />)
        </Notice>
      )}
      <PropertiesTable
        items={[
          { label: 'Status', value: badge(acme) },
          acme.config.enabled ? { label: 'Requested for', value: names.join(', ') } : null,
          lastOrder && {
            label: 'Last request',
            value: (
              <>
                {lastOrder.outcome === 'issued' ? 'Issued' : 'Failed'} <Ago at={lastOrder.at} />, by{' '}
                {lastOrder.requestor}
              </>
            ),
          },
          nextRenewal === null
            ? null
            : {
                label: 'Next renewal',
                value: (
                  <>
                    {formatDateTime(nextRenewal)} (<Ago at={nextRenewal} />)
                  </>
                ),
              },
        ]}
      />
    </>
  )
}

/** True while any certificate order is in progress. */
function useOrdering(): boolean {
  const tasks = useQuery(queries.tasks())
  return tasks.data?.some(task => task.kind === 'certificate.order' && isOpen(task)) ?? false
}

function Content({ acme }: { acme: Tagged<Acme> }) {
  const denied = useDenied('settings:write')
  const ordering = useOrdering()
  const [seconds, setSeconds] = useState('120')
  // ETag of the displayed values, so that changes by others are not overwritten.
  const seen = useRef(acme.etag)
  const save = useAction<AcmeUpdate, Acme>({
    title: 'Certificates from a CA',
    run: async body => {
      const saved = await api('PUT', '/certificate/acme', { body, ifMatch: seen.current })
      seen.current = (await getTagged('/certificate/acme')).etag
      return saved
    },
    done: ({ config }) => (config.enabled ? 'Settings saved. Request a certificate next' : 'Turned off'),
    refresh: REFRESH,
    quiet: true,
  })
  const order = useAction({
    title: 'Request a certificate',
    run: () => api('POST', '/certificate/acme/actions/order', { body: { confirmWithinSeconds: Number(seconds) } }),
    refresh: [['tasks'], ...REFRESH],
  })
  const turnOff = async () => {
    const message = 'The current certificate stays until it expires. Settings and account are kept.'
    if (!(await confirm({ title: 'Turn off renewal?', message, action: 'Turn off', danger: false }))) return
    const { externalAccount, ...rest } = acme.config
    const account = externalAccount === null ? null : { ...externalAccount, hmacKey: null }
    save.mutate({ ...rest, enabled: false, externalAccount: account })
  }
  const off = acme.config.enabled ? null : 'Save the settings first'
  return (
    <div className="flex flex-col gap-4 py-1">
      <State acme={acme} />
      <AcmeForm config={acme.config} save={save.mutate} error={save.error} busy={save.isPending} denied={denied} />
      <ConfirmWithin value={seconds} onChange={setSeconds} />
      <div className="flex flex-wrap gap-2">
        <Button
          variant="primary"
          busy={order.isPending || ordering}
          disabledReason={denied ?? off}
          onClick={() => order.mutate()}
        >
          Request certificate
        </Button>
        <Button
          disabledReason={denied ?? (acme.config.enabled ? null : 'Renewal is off')}
          onClick={() => void turnOff()}
        >
          Turn off
        </Button>
      </div>
    </div>
  )
}

/** Certificates from an ACME server: settings, results, and a manual order. */
export function AcmeCard() {
  const acme = useQuery(queries.acme())
  return (
    <Card title="From a certificate authority (ACME)">
      <QueryState query={acme} what="the ACME settings">
        {data => <Content acme={data} />}
      </QueryState>
    </Card>
  )
}
