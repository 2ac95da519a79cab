import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { whyUnsuitable } from '../../../../mgmt/src/storage/types/ceph/network.rules.ts'
import { hostNetworks } from '../../api/host-network-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolApi } from './pool-api.ts'

/** No host network has this name. */
const MANAGEMENT = '-'

/** The storage networks, each with the reason why a Ceph pool cannot use it, if there is one. */
export function useCephNetworks(hasWitness: boolean) {
  const { config, hosts = [] } = useQuery(hostNetworks()).data ?? {}
  const needed = hosts.flatMap(host => (hasWitness || !host.isWitness ? { id: host.hostId, name: host.hostName } : []))
  const networks = config?.networks.filter(({ purposes }) => purposes.includes('storage')) ?? []
  return networks.map(network => ({ name: network.name, problem: whyUnsuitable(network, needed) }))
}

type FieldProps = {
  networks: ReturnType<typeof useCephNetworks>
  value: string | null
  onChange: (network: string | null) => void
}

export function CephNetworkField({ networks, value, onChange }: FieldProps) {
  return (
    <Field
      label="Network"
      hint="It carries all reads and writes of the VMs, and the copies between hosts."
      error={networks.find(({ name }) => name === value)?.problem}
    >
      <Select
        options={[
          { value: MANAGEMENT, label: 'Management network' },
          ...networks.map(({ name }) => ({ value: name, label: name })),
        ]}
        value={value ?? MANAGEMENT}
        onChange={next => onChange(next === MANAGEMENT ? null : next)}
      />
    </Field>
  )
}

/** Moves a Ceph pool to another network. */
export function ChangeCephNetwork({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const { source } = pool.config
  const networks = useCephNetworks(false)
  const [network, setNetwork] = useState((source?.type === 'ceph' && source.network) || null)
  const move = useAction({
    title: `Change the network of ${pool.name}`,
    run: () => poolApi.changeNetwork(pool.id, network),
    done: `Changing the network of ${pool.name}`,
    refresh: [['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={`Change the network of ${pool.name}`}
      description="Ceph restarts on one host at a time. VMs can keep running if the pool survives the failure of a host; otherwise shut them down, and keep them off until the task has ended."
      action="Change"
      submit={move}
    >
      <CephNetworkField networks={networks} value={network} onChange={setNetwork} />
    </FormDialog>
  )
}
