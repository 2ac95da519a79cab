import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, Machine, NetworkBoot } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { AssignDialog } from './AssignDialog.tsx'
import { kindOf, statusOf } from './machine-labels.ts'
import { ServingCard } from './ServingCard.tsx'

const STATUS = {
  off: { tone: 'neutral', label: 'Off' },
  starting: { tone: 'info', label: 'Starting', busy: true },
  running: { tone: 'ok', label: 'Running' },
  failed: { tone: 'bad', label: 'Failed' },
} as const

function State({ state }: Pick<NetworkBoot, 'state'>) {
  return (
    <Card title="Status">
      <div className="flex flex-col gap-3">
        {state.problem && <Notice tone="bad" title={state.problem} />}
        <PropertiesTable
          items={[
            { label: 'Status', value: <StateBadge {...STATUS[state.status]} /> },
            { label: 'Address', value: state.uplink },
            { label: 'Boot URL', value: state.url },
            { label: 'Version to install', value: state.version },
          ]}
        />
      </div>
    </Card>
  )
}

function Machines({ host, machines, isOn }: { host: Host; machines: Machine[]; isOn: boolean }) {
  const denied = useDenied('settings:write')
  const [assigning, setAssigning] = useState<Machine | null | undefined>(undefined)
  const remove = useAction<Machine>({
    title: ({ mac }) => `Remove ${mac}`,
    run: ({ mac }) => api('DELETE', '/hosts/{id}/network-boot/machines/{mac}', { params: { id: host.id, mac } }),
    done: (_, { mac }) => `${mac} was removed`,
    refresh: [['hosts', 'one', host.id, 'network-boot']],
  })
  const askRemoval = async (machine: Machine) => {
    const message = 'Its answer file is deleted. The machine is listed again when it boots from the network.'
    if (await confirm({ title: `Remove ${machine.mac}?`, message, action: 'Remove' })) remove.mutate(machine)
  }
  const add = (
    <Button size="sm" disabledReason={denied} onClick={() => setAssigning(null)}>
      Assign answer file
    </Button>
  )
  return (
    <Card title="Machines" padded={false} actions={machines.length > 0 && add}>
      {machines.length === 0 ? (
        <EmptyState title="No machines yet" actions={add}>
          {isOn
            ? 'Boot a machine from the network: UEFI, PXE or HTTP boot, Secure Boot off. It is listed here, and waits for its answer file.'
            : 'Enable network boot first. Answer files can be assigned in advance, by MAC address.'}
        </EmptyState>
      ) : (
        <SimpleTable
          label="Machines"
          head={['MAC address', 'Host name', 'Status', 'Machine', 'Last request', 'Message', '']}
          empty=""
          rows={machines.map(machine => ({
            key: machine.mac,
            cells: [
              <span key="mac" className="font-mono text-xs">
                {machine.mac}
              </span>,
              machine.hostName,
              <StateBadge key="state" {...statusOf(machine)} />,
              kindOf(machine),
              machine.askedAt ? <Ago key="asked" at={machine.askedAt} /> : 'None yet',
              <span key="message" className="block max-w-96 whitespace-normal">
                {machine.message}
              </span>,
              <span key="actions" className="flex gap-2">
                <Button
                  size="sm"
                  aria-label={`Assign answer file to ${machine.mac}`}
                  disabledReason={denied}
                  onClick={() => setAssigning(machine)}
                >
                  Assign
                </Button>
                <Button
                  size="sm"
                  variant="ghost"
                  aria-label={`Remove ${machine.mac}`}
                  disabledReason={denied}
                  onClick={() => void askRemoval(machine)}
                >
                  Remove
                </Button>
              </span>,
            ],
          }))}
        />
      )}
      {assigning !== undefined && (
        <AssignDialog host={host} machine={assigning} onClose={() => setAssigning(undefined)} />
      )}
    </Card>
  )
}

/** Boots and installs other machines over the network. */
export function NetbootTab({ host }: { host: Host }) {
  const boot = useQuery(queries.networkBoot(host.id))
  const machines = useQuery(queries.bootMachines(host.id))
  return (
    <QueryState query={boot} what="network boot">
      {data => (
        <div className="flex flex-col gap-4 px-5 py-4">
          <div className="grid items-start gap-4 xl:grid-cols-2">
            <ServingCard host={host} boot={data} />
            <State state={data.state} />
          </div>
          <QueryState query={machines} what="the machines">
            {items => <Machines host={host} machines={items} isOn={data.config.enabled} />}
          </QueryState>
        </div>
      )}
    </QueryState>
  )
}
