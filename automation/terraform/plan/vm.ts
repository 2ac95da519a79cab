import { isAbsent, itemsOf, type Values } from '../../resources/model.ts'
import { IDENTIFYING } from './pairing.ts'
import type { Plan, PlanInput } from './plan.ts'
import { invalid, type Problem } from './validate.ts'

function planDisk(plan: Plan, { config, resolved, prior, memory }: PlanInput, disk: Values, index: number): void {
  const [wanted = {}, ids = {}] = [itemsOf(config.disks)[index], itemsOf(resolved.disks)[index]]
  const position = itemsOf(prior?.disks).findIndex(({ id }) => id === disk.id)
  const before = itemsOf(prior?.disks)[position]
  const refuse = (name: string, text: string) => plan.problems.push(invalid(['disks', index, name], text))
  if (before === undefined) {
    if (wanted.sizeGiB === null && wanted.volumeId === null && (prior || isAbsent(config.clone)))
      refuse('size_gib', 'is required for a new disk, unless it has a volume_id')
    return
  }
  if (typeof wanted.sizeGiB === 'number' && wanted.sizeGiB < Number(before.sizeGiB))
    refuse('size_gib', `cannot be reduced from ${before.sizeGiB}`)
  if (typeof wanted.provisioning === 'string' && wanted.provisioning !== (before.provisioning ?? 'thin'))
    refuse('provisioning', 'cannot be changed for an existing disk')
  const image = [before.sourceImageId, memory.hostForms[`disks.${position}.sourceImageId`]]
  const isSameImage = image.includes(wanted.sourceImageId) || image.includes(ids.sourceImageId)
  if (wanted.sourceImageId && before.sourceImageId && !isSameImage) plan.replace.push(['disks'])
}

function removalProblems(plan: Plan, { config, prior, memory }: PlanInput): Problem[] {
  const [existing, planned] = [itemsOf(prior?.disks), itemsOf(plan.state.disks)]
  const removed = existing.filter(disk => !planned.some(({ id }) => id === disk.id))
  const isIdentified = (wanted: Values, index: number) => {
    const before = existing.find(({ id }) => id === planned[index]?.id)
    return before === undefined || IDENTIFYING.some(key => wanted[key] && before[key])
  }
  if (removed.some(disk => !disk.name) && !itemsOf(config.disks).every(isIdentified))
    return [
      invalid(['disks'], 'does not say which disk to remove. Give every disk a name, apply that, then remove one'),
    ]
  return removed
    .filter(({ volumeId }) => memory.volumes.includes(String(volumeId)))
    .map(disk => ({
      summary: `The disk ${disk.name ?? disk.id} of ${prior?.name} will be deleted with its data`,
      detail: `To rename a disk, also set volume_id = "${disk.volumeId}".`,
      isWarning: true,
    }))
}

/** Adds what only holds for VMs to a plan. */
export function planVm(plan: Plan, input: PlanInput): void {
  const { config, prior } = input
  for (const [index, disk] of itemsOf(plan.state.disks).entries()) planDisk(plan, input, disk, index)
  if (config.template === true && config.power === 'running')
    plan.problems.push(invalid(['power'], 'cannot be "running" for a template'))
  if (prior === null) return
  if (Array.isArray(plan.state.disks) && plan.replace.length === 0) plan.problems.push(...removalProblems(plan, input))
}
