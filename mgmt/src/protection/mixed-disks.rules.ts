import type { Problem } from '../monitoring/alerts/problems.rules.ts'
import type { RecordOf, World } from './world.rules.ts'

/** A VM is only as encrypted and as shared as the least of its disks. Pure. */
export function mixedDiskProblems({ volumes, pools, hasFailover }: World, vm: RecordOf<'vms'>): Problem[] {
  const disks = vm.config.disks.flatMap(({ volumeId }) => {
    const volume = volumes.get(volumeId)
    const pool = pools.get(volume?.config.poolId ?? '')
    return volume && pool ? [{ name: volume.name, pool }] : []
  })
  const mixed = (what: string, consequence: string, has: (pool: RecordOf<'pools'>) => boolean): Problem[] => {
    const target = disks.find(({ pool }) => has(pool))?.pool
    const others = disks.filter(({ pool }) => !has(pool)).map(({ name }) => `"${name}"`)
    if (target === undefined || others.length === 0) return []
    return [
      {
        kind: 'vm',
        subject: `${vm.id} partly ${what}`,
        severity: 'warning',
        title: `Only some disks of ${vm.name} are ${what}`,
        message: `${consequence} Move ${others.join(', ')} to the pool "${target.name}".`,
        resource: { kind: 'vms', id: vm.id, name: vm.name },
        page: `/vms/${vm.id}`,
      },
    ]
  }
  return [
    ...mixed(
      'encrypted',
      'A part of its data is stored in plain text.',
      pool => pool.config.source?.encrypted === true,
    ),
    ...(hasFailover && vm.config.restartElsewhere !== false
      ? mixed('shared', 'High availability cannot start it on another host.', pool => pool.config.shared === true)
      : []),
  ]
}
