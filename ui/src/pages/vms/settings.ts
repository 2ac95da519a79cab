import type { Vm, VmUpdate } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { isWithin, LIMITS } from '../../../../mgmt/src/model/hardware/limits.rules.ts'
import type { VmDraft } from './create/draft.ts'
import { tagsProblem } from './create/validate.ts'

/** The settings of a VM that are not hardware, as form values. */
export type SettingsDraft = Pick<VmDraft, 'name' | 'description' | 'autostart' | 'tags' | 'resourcePoolId'> & {
  protected: boolean
  restartElsewhere: boolean
  syncClock: boolean
  /** As typed; empty for none. */
  startPosition: string
  startDelay: string
}
export type SettingsIssues = Partial<Record<keyof SettingsDraft, string>>

/** The form for the existing settings of the VM. */
export function settingsOf({ name, config }: Pick<Vm, 'name' | 'config'>): SettingsDraft {
  const { description, autostart, tags, protected: isProtected = false, restartElsewhere = true, startOrder } = config
  const startPosition = startOrder ? String(startOrder.position) : ''
  const startDelay = startOrder?.delaySeconds ? String(startOrder.delaySeconds) : ''
  return {
    name,
    description,
    autostart,
    tags,
    protected: isProtected,
    restartElsewhere,
    syncClock: config.syncClock ?? true,
    startPosition,
    startDelay,
    resourcePoolId: config.resourcePoolId ?? null,
  }
}

/** Errors that prevent saving the settings, by field. */
export function settingsIssues(draft: SettingsDraft): SettingsIssues {
  const issues: SettingsIssues = {}
  const name = nameProblem(draft.name)
  if (name) issues.name = name
  if (draft.description.length > 2000) issues.description = 'Use 2,000 characters or fewer.'
  const tags = tagsProblem(draft.tags)
  if (tags) issues.tags = tags
  const { startPosition: limits, startDelaySeconds } = LIMITS
  if (draft.startPosition !== '' && !isWithin(Number(draft.startPosition), limits))
    issues.startPosition = `Enter a number from ${limits.min} to ${limits.max}, or leave it empty.`
  if (draft.startDelay !== '' && !isWithin(Number(draft.startDelay), { min: 0, max: startDelaySeconds }))
    issues.startDelay = `Enter up to ${startDelaySeconds} seconds.`
  return issues
}

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b)

function wantedOf({ startPosition, startDelay, tags, ...draft }: SettingsDraft): VmUpdate {
  const order = { position: Number(startPosition), delaySeconds: Number(startDelay) }
  return { ...draft, tags: [...tags], startOrder: startPosition === '' ? null : order }
}

/** Only differences from the VM, so that the description can be changed while the VM is on. */
export function changesOf(vm: Pick<Vm, 'name' | 'config'>, draft: SettingsDraft): VmUpdate {
  const current: Record<string, unknown> = wantedOf(settingsOf(vm))
  return Object.fromEntries(Object.entries(wantedOf(draft)).filter(([key, value]) => !same(value, current[key])))
}
