import type { Image } from '../../../../../mgmt/api-types.ts'
import { obstaclesTo } from '../../../../../mgmt/src/vms/obstacles/target.rules.ts'
import { type Finding, type Plan, plainObstacle, vmStep } from '../../../plan/plan.ts'
import { formatBytes, plural } from '../../../util/units.ts'
import { type Candidate, type MovePlan, targetOf } from './move-plan.ts'

/** The obstacles that explain a reason of the plan; the reason itself when there are none. */
function explain({ vm, options }: Candidate, reason: string, effect: 'blocks' | 'shutdown'): Finding[] {
  const known = (options.obstacles ?? []).filter(each => each.effect === effect || each.code === 'paused')
  return (known.length > 0 ? known : [plainObstacle(reason, effect)]).map(obstacle => ({ name: vm.name, obstacle }))
}

/** What the dialog shows of a migration to `hostId`, which is null when the cluster chooses. */
export function migrationPlan(move: MovePlan, hostId: string | null, images: readonly Image[]): Plan {
  const { able, live, shutDown, stays } = move
  // The choice for one VM changes that for the next, so it is only certain for a single one.
  const isKnown = hostId !== null || able.length === 1
  const itemOf = (candidate: Candidate) => {
    const { id, name } = candidate.vm
    return { id, name, detail: isKnown ? `to ${targetOf(candidate, hostId)?.name}` : undefined }
  }
  const restarted = shutDown.map(({ candidate }) => candidate)
  const off = able.filter(each => !live.includes(each) && !restarted.includes(each))
  const disks = able.flatMap(({ options }) => options.copies)
  const pool = move.pools.find(({ id }) => id === move.poolId)
  const isos = able.flatMap(candidate =>
    obstaclesTo(targetOf(candidate, hostId), candidate.options)
      .filter(({ code }) => code === 'local_iso')
      .map(obstacle => ({ name: candidate.vm.name, obstacle })),
  )
  const copiedIsos = [...new Map(isos.flatMap(({ obstacle }) => obstacle.resources.map(iso => [iso.id, iso]))).values()]
  const sizeOf = (id: string) => images.find(image => image.id === id)?.state.sizeBytes
  return {
    steps: [
      vmStep('migrate', 'is live migrated', 'are live migrated', live.map(itemOf)),
      vmStep(
        'restart',
        'is shut down, migrated and started',
        'are shut down, migrated and started',
        restarted.map(itemOf),
      ),
      vmStep('migrate', 'is migrated while off', 'are migrated while off', off.map(itemOf)),
      {
        kind: 'copy',
        title: `${plural(disks.length, 'disk')} with ${formatBytes(move.copiedBytes)} in use ${disks.length === 1 ? 'is' : 'are'} copied${pool ? ` to ${pool.name}` : ''}`,
        items: disks.map(({ volumeId, name }) => ({ id: volumeId, name })),
      },
      {
        kind: 'copy',
        title: `${plural(copiedIsos.length, 'ISO is', 'ISOs are')} copied first`,
        items: copiedIsos.map(({ id, name }) => ({
          id,
          name,
          detail: sizeOf(id) ? formatBytes(sizeOf(id)) : undefined,
        })),
      },
      vmStep(
        'keep',
        'cannot be migrated',
        'cannot be migrated',
        stays.map(({ candidate: { vm } }) => ({ id: vm.id, name: vm.name })),
      ),
    ],
    findings: [
      ...stays.flatMap(({ candidate, reason }) => explain(candidate, reason, 'blocks')),
      ...shutDown.flatMap(({ candidate, reason }) => explain(candidate, reason, 'shutdown')),
      ...isos,
    ],
  }
}

/** The button says when VMs are shut down, or left behind. */
export function migrateLabel({ able, shutDown, stays }: MovePlan): string {
  const total = able.length + stays.length
  const some = able.length > 0 && stays.length > 0 ? ` ${able.length} of ${total}` : ''
  if (shutDown.length === 0) return `Migrate${some}`
  return `Shut down ${total > 1 ? `${plural(shutDown.length, 'VM')} ` : ''}and migrate${some}`
}
