import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import { assumedLevel, levelOfVersion, whyNotBoot, whyNotConfirm } from './rollback.rules.ts'
import type { Staged } from './update.driver.ts'
import { isOnTrial, nextOf, otherOf, type SlotFacts } from './update.rules.ts'
import type { HostUpdate } from './update.schema.ts'
import type { StoredUpdate } from './update.store.ts'

interface Levels {
  current: number
  confirmed: number
}

const withObstacle = <T>(value: T, obstacle: string | undefined) =>
  obstacle === undefined ? value : { ...value, obstacle }

function stagedView(staged: Staged, running: string, { confirmed }: Levels) {
  const { version } = staged.manifest
  const { sizeBytes, level = assumedLevel(version, running) } = staged
  const stagedAt = new Date(staged.stagedAt).toISOString()
  const isOlder = compareVersions(version, running) < 0
  return withObstacle({ version, sizeBytes, stagedAt, isOlder, level }, whyNotBoot(version, level, confirmed))
}

const lastView = ({ from, to, at, requestor, outcome, reason }: StoredUpdate) => ({
  from,
  to,
  at,
  requestor,
  reason,
  outcome: outcome ?? ('pending' as const),
})

export function updateView(
  facts: SlotFacts,
  staged: Staged | undefined,
  last: StoredUpdate | undefined,
  levels: Levels,
): HostUpdate {
  const { running } = facts
  const { current, confirmed } = levels
  const other = otherOf(facts)
  const whyNotOther = (version: string) => whyNotBoot(version, levelOfVersion(version, facts), confirmed)
  return {
    running,
    isOnTrial: isOnTrial(facts),
    other: other && withObstacle(other, whyNotOther(other.version)),
    next: nextOf(facts),
    staged: staged === undefined ? null : stagedView(staged, running, levels),
    last: last === undefined ? null : lastView(last),
    level: withObstacle(
      { current, supported: SUPPORTED_LEVEL, confirmed },
      confirmed < SUPPORTED_LEVEL ? whyNotConfirm(facts) : undefined,
    ),
  }
}
