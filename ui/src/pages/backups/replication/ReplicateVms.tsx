import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { ReplicationTargets, Vm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { siteQueries } from '../../../api/site-queries.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { QueryError } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { Select } from '../../../ui/Select.tsx'
import { paths } from '../../../util/paths.ts'
import { byName } from '../../../util/sort.ts'
import { formatBytes } from '../../../util/units.ts'
import { freeName, takenNames } from '../../names.ts'
import { optionOf } from '../backup-labels.ts'
import { Section } from '../FormDialog.tsx'
import { type ReplicationDraft, ReplicationFields, settingsOf, whyIncomplete } from './ReplicationFields.tsx'
import { REPLICATION_KEYS, replicationQueries } from './replication-queries.ts'

const PRESETS: ReplicationDraft = { intervalSeconds: 30, maxLagSeconds: null, quiesce: false, bandwidthMiBps: null }
const THIS_CLUSTER = { value: 'cluster', label: 'Another host of this cluster' }

type Place = ReplicationTargets['pools'][number]

const keyOf = ({ id, hostId }: Place) => `${id} ${hostId}`
const isApart = ({ config, state }: Vm, { id, hostId }: Place) =>
  state.hostId !== hostId && config.disks.every(({ poolId }) => poolId !== id)
const placeOption = (place: Place) => ({
  value: keyOf(place),
  label: `${place.name} on ${place.hostName} (${formatBytes(place.availableBytes)} free)`,
})

type ChoiceProps = { offered: readonly Vm[]; ids: readonly string[]; onChange: (ids: readonly string[]) => void }

function VmChoice({ offered, ids, onChange }: ChoiceProps) {
  return (
    <Section title="Virtual machines">
      {offered.length === 0 && <p className="text-ink-2">There is no VM to choose that is not replicated yet.</p>}
      {offered.length > 1 && (
        <Checkbox
          label="All"
          checked={offered.every(({ id }) => ids.includes(id))}
          onChange={isOn => onChange(isOn ? offered.map(({ id }) => id) : [])}
        />
      )}
      <div className="flex max-h-48 flex-col gap-2 overflow-y-auto p-0.5 empty:hidden">
        {offered.map(({ id, name }) => (
          <Checkbox
            key={id}
            label={name}
            checked={ids.includes(id)}
            onChange={isOn => onChange(isOn ? [...ids, id] : ids.filter(other => other !== id))}
          />
        ))}
      </div>
    </Section>
  )
}

/** Without `vms`, it offers all. */
export function ReplicateVms({ vms, onClose }: { vms?: readonly Vm[]; onClose: () => void }) {
  const [vmIds, setVmIds] = useState<readonly string[]>(vms?.map(({ id }) => id) ?? [])
  const [wantedTarget, setTarget] = useState<string>()
  const [placeKey, setPlaceKey] = useState('')
  const [draft, setDraft] = useState(PRESETS)
  const allVms = useQuery(queries.vms()).data ?? []
  const replications = useQuery(replicationQueries.list()).data ?? []
  const sites = useQuery(siteQueries.list())
  const hosts = useComputeHosts()

  const replicated = new Set(replications.map(({ config }) => config.vmId))
  const offered = (vms ?? allVms).filter(({ id, state }) => state.phase === 'ready' && !replicated.has(id)).sort(byName)
  const chosen = offered.filter(({ id }) => vmIds.includes(id))
  const targets = [
    ...(sites.data ?? []).filter(({ state }) => state.granted?.replicas).map(optionOf),
    ...((hosts?.length ?? 0) > 1 ? [THIS_CLUSTER] : []),
  ]
  const target = wantedTarget ?? targets[0]?.value
  const siteId = target === undefined || target === THIS_CLUSTER.value ? null : target
  const found = useQuery({ ...replicationQueries.targets(siteId), enabled: target !== undefined })
  const places = (found.data?.pools ?? []).filter(place => siteId !== null || chosen.every(vm => isApart(vm, place)))
  const place = places.find(each => keyOf(each) === placeKey)

  const creations = () => {
    const names = takenNames(replications)
    const common = { ...settingsOf(draft), siteId, targetHost: place?.hostName, targetPool: place?.name }
    return chosen.map(vm => {
      const name = freeName(vm.name, names)
      names.add(name.toLowerCase())
      return () => api('POST', '/replications', { body: { ...common, name, vmId: vm.id } })
    })
  }
  const create = useAction({
    title: 'Replicate VMs',
    quiet: true,
    async run() {
      for (const send of creations()) await send()
    },
    done: 'The first copy has begun',
    refresh: REPLICATION_KEYS,
    onSuccess: onClose,
  })
  const noTarget = target === undefined ? 'There is no target' : null

  return (
    <FormDialog
      requests={() => creations().map(send => send())}
      title="Replicate VMs"
      description="Each gets a standby VM at the target, which receives its changes from then on."
      action="Replicate"
      reason={noTarget ?? (chosen.length === 0 ? 'Select a VM first' : whyIncomplete(draft))}
      submit={create}
      onClose={onClose}
    >
      {noTarget && hosts && !sites.isPending ? (
        <Notice tone="warn" title="Replication needs another host or site">
          Add a host to this cluster, or <TextLink href={paths.help('sites')}>pair a site</TextLink> and have it accept
          replicas.
        </Notice>
      ) : (
        <>
          <Field label="Target">
            <Select options={targets} value={target ?? ''} onChange={setTarget} />
          </Field>
          <Field label="Pool">
            <Select
              options={[{ value: '', label: 'The one with the most free space' }, ...places.map(placeOption)]}
              value={place ? placeKey : ''}
              onChange={setPlaceKey}
            />
          </Field>
        </>
      )}
      {found.isError && <QueryError query={found} what="the pools of the target" />}
      <VmChoice offered={offered} ids={vmIds} onChange={setVmIds} />
      <Section title="Cycles">
        <ReplicationFields value={draft} onChange={setDraft} />
      </Section>
    </FormDialog>
  )
}
