import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { chargeOf } from '../../host/memory/budget.rules.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { neededCpuLevel } from '../../model/hardware/cpu-level.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { memberStore } from '../membership/member.store.ts'
import { judgeCapacity, type Load, whyNotAdmitted } from './failover-capacity.rules.ts'
import {
  type FailoverCapacity,
  FailoverCapacityConfig,
  type FailoverCapacityUpdate,
} from './failover-capacity.schema.ts'
import type { PlacementPort, StartingVm } from './placement.port.ts'
import { type AllHosts, capacitiesOf } from './placement.ts'
import { withIncoming } from './reservation.rules.ts'

const configRecord = defineRecord({
  key: 'settings/failover-capacity',
  schema: FailoverCapacityConfig,
  scope: 'cluster',
})

/** A shortage raises an alert, but no start is refused until an administrator asks for that. */
const DEFAULTS: FailoverCapacityConfig = { hostFailures: 1, admissionControl: false }

export interface FailoverCapacityService extends Pick<PlacementPort, 'whyNotAdmitted'> {
  get(): Promise<{ capacity: FailoverCapacity; revision: number }>
  /** Throws `etag_mismatch`. */
  update(change: FailoverCapacityUpdate, revision: number): Promise<void>
}

const positionOf = ({ config }: Pick<Vm | StartingVm, 'config'>) =>
  config.startOrder?.position ?? Number.MAX_SAFE_INTEGER

type Lists = readonly [hosts: readonly Host[], vms: readonly Vm[], zones: ReadonlyMap<string, string>]

function loadOf([hosts, all, zones]: Lists, starting: readonly StartingVm[] = []): Load {
  const vms = all.map((vm): Vm => {
    const start = starting.find(({ id }) => id === vm.id)
    if (start === undefined) return vm
    const highAvailability = { protected: start.isProtected, reason: null }
    return { ...vm, state: { ...vm.state, power: 'running', highAvailability } }
  })
  const responding = hosts.filter(({ state }) => state.status !== 'offline')
  // Those for which there is no capacity are not shown as protected, but count most.
  const running = vms.filter(
    ({ state: { highAvailability, power } }) =>
      (highAvailability?.protected || highAvailability?.eligible) && !['off', 'crashed'].includes(power),
  )
  const planned = starting.filter(({ id }) => !all.some(vm => vm.id === id))
  const incoming = planned.map(({ hostId, config: { cpus, memoryMiB } }) => ({ hostId, cpus, memoryMiB }))
  return {
    hosts: capacitiesOf(responding, vms, []).map(host => withIncoming(host, incoming, vms)),
    zones,
    vms: [
      ...running.map(({ config, state }) => ({ config, hostId: state.hostId })),
      ...planned.filter(vm => vm.isProtected),
    ]
      .sort((a, b) => positionOf(a) - positionOf(b))
      .map(({ config, hostId }) => {
        const { cpus } = config
        return { hostId, cpus, ...chargeOf(config), cpuLevel: neededCpuLevel(config), diskGiB: 0, only: [] }
      }),
  }
}

/** Reserves memory for the protected VMs of failed hosts. */
export function createFailoverCapacity(
  store: Store,
  all: () => Pick<AllHosts, 'hosts' | 'vms'>,
): FailoverCapacityService {
  const settings = openSingleton(store, configRecord)
  const read = async () => (await settings.get()) ?? { value: DEFAULTS, revision: 0 }
  const lists = () => Promise.all([all().hosts(), all().vms(), memberStore(store).zones()])

  return {
    async get() {
      const { value: config, revision } = await read()
      return { capacity: { config, state: judgeCapacity(loadOf(await lists()), config.hostFailures) }, revision }
    },

    async update(change, revision) {
      const { value } = await read()
      const { hostFailures = value.hostFailures, admissionControl = value.admissionControl } = change
      if ((await settings.put({ hostFailures, admissionControl }, revision)) === undefined) throw changedMeanwhile()
    },

    async whyNotAdmitted(vm, others) {
      const { hostFailures, admissionControl } = (await read()).value
      if (!admissionControl) return undefined
      const current = await lists()
      return whyNotAdmitted(loadOf(current, others), loadOf(current, [...others, vm]), hostFailures)
    },
  }
}
