import { useSession } from '../../../api/can.ts'
import { loadText } from '../../../components/HostLoad.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { byName } from '../../../util/sort.ts'
import type { VmCreateForm } from './useVmCreate.ts'

/** Where the VM runs: a host, or the cluster's placement. */
export function HostField({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, hosts = [], isCluster, host } = form
  const { pool, boundBy } = form.placement
  const here = useSession()?.hostName
  if (hosts.length < 2) return null
  const automatic = [
    { value: 'spread', label: 'Automatic: least loaded host' },
    { value: 'pack', label: 'Automatic: most loaded host with capacity' },
  ]
  const thisHost = { value: 'spread', label: here ? `${here} (this host)` : 'This host' }
  const named = hosts
    .filter(({ name }) => isCluster || name !== here)
    .toSorted(byName)
    .map(each => {
      const { status, maintenance } = each.state
      const unavailable = status !== 'online' ? 'offline' : maintenance === 'off' ? undefined : 'maintenance'
      return {
        value: each.id,
        label: `${each.name} (${unavailable ?? loadText(each)})`,
        disabled: unavailable !== undefined,
      }
    })
  const choose = (value: string) => {
    const isHost = value !== 'spread' && value !== 'pack'
    // The disk moves to a pool of the new host.
    const isLeftBehind = isCluster && isHost && pool?.config.shared === false && pool.config.hostId !== value
    const disk = isLeftBehind && { poolId: null }
    dispatch({ type: 'set', values: isHost ? { hostId: value, ...disk } : { hostId: null, placement: value } })
  }
  return (
    <Field
      label="Host"
      error={form.errorOf('hostId')}
      hint={boundBy && `It runs on ${host?.name}, the only host with ${boundBy}.`}
    >
      <Select
        options={[...(isCluster ? automatic : [thisHost]), ...named]}
        value={draft.hostId ?? draft.placement}
        onChange={choose}
      />
    </Field>
  )
}
