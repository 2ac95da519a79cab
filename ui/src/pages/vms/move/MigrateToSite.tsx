import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Site, Vm, VmSiteOptions } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { askEach, FRESH } from '../../../plan/check.ts'
import { PlanDialog, type Started } from '../../../plan/PlanDialog.tsx'
import { type Plan, plainObstacle, vmStep } from '../../../plan/plan.ts'
import { startEach, withOutcomes } from '../../../plan/start-each.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatBytes, plural } from '../../../util/units.ts'
import { DEFAULT_SHUTDOWN, ShutdownFields } from '../../recovery/ShutdownFields.tsx'
import type { MigrateProps } from './MoveToHost.tsx'

type Candidate = VmSiteOptions & { id: string; name: string; isOn: boolean }

/** No network can have this name. */
const NO_ADAPTER = '(none)'

function useCheck(vms: readonly Vm[], siteId: string, enabled: boolean) {
  return useQuery({
    ...FRESH,
    enabled,
    queryKey: ['plan', 'site-migration', siteId, vms.map(vm => vm.id)],
    async queryFn({ signal }) {
      const request = { query: { siteId }, signal }
      const candidates = await askEach(vms, async ({ id, name, state }): Promise<Candidate> => {
        const options = await api('GET', '/vms/{id}/site-options', { ...request, params: { id } })
        return { ...options, id, name, isOn: state.power === 'running' }
      })
      return { candidates, pools: (await api('GET', '/replication-targets', request)).pools }
    },
  })
}

function planOf(candidates: readonly Candidate[], site: string, keepSource: boolean): Plan & { able: Candidate[] } {
  const whyNot = (each: Candidate) => each.problem ?? (keepSource ? null : each.deletionProblem)
  const able = candidates.filter(each => whyNot(each) === null)
  const { on = [], off = [] } = Object.groupBy(able, each => (each.isOn ? 'on' : 'off'))
  const restarted = `copied while running, then shut down, and started at ${site}`
  return {
    able,
    steps: [
      vmStep('restart', `is ${restarted}`, `are ${restarted}`, on),
      vmStep('copy', `is copied to ${site}`, `are copied to ${site}`, off),
    ],
    findings: candidates.flatMap(each => {
      const reason = whyNot(each)
      return reason === null ? [] : { name: each.name, obstacle: plainObstacle(reason) }
    }),
  }
}

export function MigrateToSite({ site, destination, onClose, onMoved, ...props }: MigrateProps & { site: Site }) {
  const [vms] = useState(props.vms)
  const [place, setPlace] = useState('')
  const [choices, setChoices] = useState<ReadonlyMap<string, string>>(new Map())
  const [keepSource, setKeepSource] = useState(false)
  const [shutdown, setShutdown] = useState(DEFAULT_SHUTDOWN)
  const [started, setStarted] = useState<Started>()
  const check = useCheck(vms, site.id, started === undefined)
  const { able, ...plan } = planOf(check.data?.candidates ?? [], site.name, keepSource)
  const pools = (check.data?.pools ?? []).map(each => ({
    ...each,
    value: `${each.id} ${each.hostId}`,
    label: `${each.name} on ${each.hostName} (${formatBytes(each.availableBytes)} free)`,
  }))
  const pool = pools.find(({ value }) => value === place) ?? pools[0]
  const targets = able[0]?.targetNetworks ?? []
  const mappings = [...new Set(able.flatMap(each => each.sourceNetworks))].map(from => ({
    from,
    to: choices.get(from) ?? (targets.includes(from) ? from : ''),
  }))
  const migrate = useAction({
    title: 'Migrate',
    async run() {
      const networkMappings = mappings.map(({ from, to }) => ({ from, to: to === NO_ADAPTER ? null : to }))
      const body = {
        siteId: site.id,
        targetPool: pool?.id,
        targetHost: pool?.hostId,
        networkMappings,
        keepSource,
        ...shutdown,
      }
      const outcomes = await startEach(able, ({ id }) =>
        api('POST', '/vms/{id}/actions/migrate-to-site', { params: { id }, body }),
      )
      setStarted({ steps: withOutcomes(plan.steps, id => outcomes.get(id)) })
    },
    refresh: [['vms'], ['tasks']],
    quiet: true,
  })
  const reboots = able.some(each => each.isOn)
  const unmapped = mappings.find(({ to }) => to === '')
  const incomplete = pool ? unmapped && `Choose a network for ${unmapped.from}` : `${site.name} offers no pool`
  return (
    <PlanDialog
      title={`Migrate ${vms.length === 1 ? vms[0]?.name : plural(vms.length, 'VM')}`}
      check={check}
      plan={check.data && plan}
      action={reboots ? 'Migrate with a reboot' : 'Migrate'}
      danger={reboots}
      reason={able.length === 0 ? 'Remove the obstacles first' : incomplete}
      submit={migrate}
      started={started}
      onClose={() => {
        onClose()
        if (started) onMoved?.()
      }}
    >
      {destination}
      {pool && (
        <Field label="Pool for the disks" hint="A VM that is already replicated to this site uses its replica.">
          <Select options={pools} value={pool.value} onChange={setPlace} />
        </Field>
      )}
      {mappings.map(({ from, to }) => (
        <Field key={from} label={`Adapters on ${from}`}>
          <Select
            placeholder="Choose a network"
            options={[
              ...targets.map(name => ({ value: name, label: name })),
              { value: NO_ADAPTER, label: 'Omit these adapters' },
            ]}
            value={to}
            onChange={name => setChoices(new Map(choices).set(from, name))}
          />
        </Field>
      ))}
      {reboots && <ShutdownFields value={shutdown} onChange={setShutdown} />}
      <Checkbox
        label="Keep the source VM"
        hint={`It stays here, locked against starts. Without this option, it is deleted once its guest agent responds at ${site.name}. A VM that is off or has no agent stays until you delete it.`}
        checked={keepSource}
        onChange={setKeepSource}
      />
    </PlanDialog>
  )
}
