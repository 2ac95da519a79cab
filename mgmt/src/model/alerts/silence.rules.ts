import type { InProject } from '../../core/api/project-id.ts'
import { isSelectedByTag } from '../projects/tag-projects.rules.ts'
import type { Silence, SilenceConfig } from './silence.schema.ts'

/** Which alerts a silence covers, and when. Pure. */

/** An alert, with the project and the tags of its VM. */
interface Covered extends InProject {
  readonly id: string
  readonly resource: { readonly id: string }
  readonly tags: readonly string[]
}

export function silenceStatus({ startsAt, endsAt }: SilenceConfig, now: number): Silence['state']['status'] {
  if (now >= Date.parse(endsAt)) return 'expired'
  return startsAt !== null && now < Date.parse(startsAt) ? 'scheduled' : 'active'
}

export function covers(silence: SilenceConfig, alert: Covered): boolean {
  const { alertIds, hostIds, vmIds, tags } = silence
  const ids = [...alertIds, ...hostIds, ...vmIds]
  if (ids.length + tags.length === 0) return true
  return ids.includes(alert.id) || ids.includes(alert.resource.id) || isSelectedByTag(silence, alert, alert.tags)
}

export const isSilenced = (alert: Covered, silences: readonly SilenceConfig[], now: number): boolean =>
  silences.some(silence => silenceStatus(silence, now) === 'active' && covers(silence, alert))
