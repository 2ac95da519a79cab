import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Acme } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { withCurrent } from '../../api/current.ts'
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
  const disable = useAction({
    title: 'Turn off renewal',
    run: () =>
      withCurrent(
        () => getTagged('/certificate/acme'),
        ({ config }, ifMatch) => {
          const externalAccount = config.externalAccount && { ...config.externalAccount, hmacKey: null }
          return api('PUT', '/certificate/acme', { body: { ...config, enabled: false, externalAccount }, ifMatch })
        },
      ),
    done: 'Turned off',
    refresh: REFRESH,
  })
  const order = useAction({
    title: 'Request a certificate',
    run: () => api('POST', '/certificate/acme/actions/order', { body: { confirmWithinSeconds: Number(seconds) } }),
    refresh: [['tasks'], ...REFRESH],
  })
  const turnOff = async () => {
    const message = 'The current certificate stays until it expires. Settings and account are kept.'
    if (await confirm({ title: 'Turn off renewal?', message, action: 'Turn off', danger: false })) disable.mutate()
  }
  const off = acme.config.enabled ? null : 'Save the settings first'
  return (
    <div className="flex flex-col gap-4 py-1">
      <State acme={acme} />
      <AcmeForm acme={acme} denied={denied} />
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
