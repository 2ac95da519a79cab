import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Obstacle } from '../../core/api/obstacle.schema.ts'
import { type Facts, obstacleOf, obstaclesOf } from './obstacle.rules.ts'

/** Whether a VM restarts on another host when its own fails. Its summary, the lease and the preview all follow this. */
export interface Verdict {
  obstacles: Obstacle[]
  /** The main obstacle in words; null when the VM is protected. */
  reason: string | null
}

/** The next host finishes these operations before it starts the VM. */
const FINISHED_ON_ARRIVAL = new Set(['snapshot_incomplete', 'disk_removal'])

const LOCAL_RESOURCES: Readonly<Record<string, readonly [noun: string, advice: string]>> = {
  volumes: ['volume', 'Move it to a shared pool.'],
  images: ['image', 'Eject it, or use an image in a shared pool.'],
  networks: ['network', 'Use a bridged or overlay network.'],
}

function describeLocal({ kind, name }: ResourceRef): string | undefined {
  const [noun, advice] = LOCAL_RESOURCES[kind] ?? []
  return noun && `The ${noun} "${name}" is only available on its current host. ${advice}`
}

/** `startRefusal` is what the start would fail with on another host. */
export function verdictOf(facts: Pick<Facts, 'vm' | 'snapshots' | 'vms' | 'local'>, startRefusal?: string): Verdict {
  const { id, name, config } = facts.vm
  const resources = [{ kind: 'vms', id, name }]
  if (config.restartElsewhere === false) {
    const obstacles = [obstacleOf('failover_disabled', id, resources)]
    return { obstacles, reason: 'High availability is disabled in its settings.' }
  }
  const all = obstaclesOf({ ...facts, power: 'off', hasLinkedClones: false, whyNotLive: undefined })
  const obstacles = all.filter(({ code }) => !FINISHED_ON_ARRIVAL.has(code))
  if (startRefusal !== undefined)
    obstacles.push({
      code: 'cannot_start',
      effect: 'blocks',
      message: startRefusal,
      vmId: id,
      resources,
      remedy: 'inspect',
    })
  const [[first], [local]] = [obstacles, facts.local]
  return { obstacles, reason: first === undefined ? null : ((local && describeLocal(local)) ?? first.message) }
}
