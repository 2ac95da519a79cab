import { nameProblem } from '../../../../../mgmt/src/core/api/name.rules.ts'
import { isWithin, LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { type DraftField, leastGiB, memoryMiB, type VmDraft, wholeNumber } from './draft.ts'

/** The data that the draft is validated with; parts that are still loading are omitted. */
export type DraftContext = {
  /** Size of the selected disk image. */
  imageBytes: number | undefined
  networkIds: ReadonlySet<string>
}

/** Resources of the host; exceeding them is allowed (memory is not all used at once, disks grow as they fill). */
export type Capacity = { threads: number; memoryMiB: number; freeBytes: number | undefined }

export type Issues = Partial<Record<DraftField, string>>

const { cpus: CPUS, diskGiB: DISK, memoryMiB: MEMORY, nics: NICS, tags: TAGS } = LIMITS
export const DISK_PROBLEM = `Use whole GiB, from ${DISK.min} to ${DISK.max.toLocaleString('en')}.`

export const CPU_PROBLEM = `Use a whole number from ${CPUS.min} to ${CPUS.max}.`
export const MEMORY_PROBLEM = `Use ${MEMORY.min} MiB to ${(MEMORY.max / 1024).toLocaleString('en')} GiB, in whole MiB.`

/** Errors in the number of CPUs and the memory, with the same text wherever they are typed. */
export function sizeIssues(size: Pick<VmDraft, 'cpus' | 'memory'>): Pick<Issues, 'cpus' | 'memory'> {
  const issues: Pick<Issues, 'cpus' | 'memory'> = {}
  if (!isWithin(wholeNumber(size.cpus), CPUS)) issues.cpus = CPU_PROBLEM
  if (!isWithin(memoryMiB(size.memory), MEMORY)) issues.memory = MEMORY_PROBLEM
  return issues
}

export function tagsProblem(tags: readonly string[]): string | undefined {
  return tags.length > TAGS.max || tags.some(tag => tag.length > TAGS.length)
    ? `Use at most ${TAGS.max} tags of ${TAGS.length} characters.`
    : undefined
}

function diskProblem(draft: VmDraft, imageBytes: number | undefined): string | undefined {
  if (!draft.withDisk && draft.source !== 'image') return undefined
  const size = wholeNumber(draft.diskGiB)
  if (!isWithin(size, DISK)) return DISK_PROBLEM
  const least = draft.source === 'image' && imageBytes !== undefined ? leastGiB(imageBytes) : 1
  return size < least ? `The image needs at least ${least} GiB.` : undefined
}

/** Errors that prevent creating the draft, by field, with a remedy. Mirrors the API's schema. */
export function draftIssues(draft: VmDraft, context: DraftContext): Issues {
  const issues: Issues = {}
  const put = (field: DraftField, problem: string | undefined) => {
    if (problem) issues[field] = problem
  }
  put('name', nameProblem(draft.name))
  if (draft.description.length > 2000) put('description', 'Use 2,000 characters or fewer.')
  if (draft.source === 'iso' && draft.isoId === null) put('isoId', 'Choose an ISO, or another boot source.')
  if (draft.source === 'image' && (draft.diskImageId ?? draft.cloudImage) === null)
    put('diskImageId', 'Choose a disk image.')
  Object.assign(issues, sizeIssues(draft))
  put('diskGiB', diskProblem(draft, context.imageBytes))
  if (draft.nics.some(nic => !context.networkIds.has(nic.networkId))) put('nics', 'Choose a network for every adapter.')
  if (draft.nics.length > NICS.max) put('nics', `A VM has at most ${NICS.max} network adapters.`)
  put('tags', tagsProblem(draft.tags))
  return issues
}

/** Valid values that are probably mistakes. */
export function draftWarnings(draft: VmDraft, capacity: Capacity | undefined): Issues {
  if (!capacity) return {}
  const warnings: Issues = {}
  const cpus = wholeNumber(draft.cpus) ?? 0
  if (cpus > capacity.threads)
    warnings.cpus = `The host has ${capacity.threads} threads; more CPUs make the VM slower, not faster.`
  const memory = memoryMiB(draft.memory) ?? 0
  if (memory > capacity.memoryMiB) warnings.memory = 'The host has less memory than this, so the VM will not start.'
  const disk = (draft.withDisk ? (wholeNumber(draft.diskGiB) ?? 0) : 0) * 2 ** 30
  if (capacity.freeBytes !== undefined && disk > capacity.freeBytes) {
    warnings.diskGiB =
      draft.provisioning === 'thick'
        ? 'The pool does not have this much free space: choose a smaller or thin disk.'
        : 'The pool does not have this much free space: the VM pauses if the pool fills up.'
  }
  return warnings
}
