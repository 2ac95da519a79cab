import type { Requestor } from '../api/ports.ts'
import type { InProject } from '../api/project-id.ts'
import type { RestoreGroup } from '../kinds/declarations.ts'
import type { TaskContext } from '../tasks/task-engine.ts'
import type { RestoreChoice, RestoreSecret } from './restore.schema.ts'

/** How a feature saves settings in a settings report, and restores them from one (ADR 121). */

export type Named = InProject & { id: string; name: string }

/** A settings report, by topic. Any version may have written it. */
export type Report = Readonly<Record<string, unknown>>

/** The installation that a report is restored into. */
export interface Site {
  readonly report: Report
  /** The host that serves the request. */
  readonly host: Named
  readonly hosts: readonly Named[]
  /** The id that a resource of the report has here, or will have. Undefined if it will not be here. */
  idOf(kind: string, savedId: string): string | undefined
  /** Whether this restore adds settings of a kind. */
  adds(kind: string): boolean
}

/** What the creation of one setting gets from the request and its task. */
export interface RestoreRun extends Pick<TaskContext, 'signal' | 'log'> {
  readonly by: Requestor
  readonly secrets: Readonly<Partial<Record<RestoreSecret['field'], string | undefined>>>
  isSelected(id: string): boolean
  /** The selected option of a choice of any setting. */
  chosen(id: string, choice: string): string | undefined
  /** Settings can refer to each other in a circle, so some references are added when all exist. */
  later(lacks: string, complete: (site: Site) => Promise<unknown>): void
}

/** One setting of a report, and what restoring it would do. */
export interface PlannedSetting {
  readonly id: string
  readonly name: string
  readonly status: 'missing' | 'present' | 'blocked'
  readonly note: string | null
  /** The id of its counterpart, if it is present. */
  readonly presentId?: string
  /** The other settings that it refers to, each as `<kind>/<id in the report>`. */
  readonly refersTo?: readonly string[]
  readonly secrets?: RestoreSecret[]
  readonly choices?: RestoreChoice[]
  /** Creates one that is missing. Resolves with its id, unless it keeps that of the report. */
  create?(run: RestoreRun): Promise<string | undefined>
}

export interface Restorer {
  /** The name of its kind. */
  readonly kind: string
  readonly noun: string
  /** Its heading in a preview. */
  readonly section: string
  /** Identifies its part of a report, so it must not change. */
  readonly topic: string
  readonly group: RestoreGroup
  /** The kinds that are restored first. */
  readonly after: readonly string[]
  /** Its part of a report, without secrets. */
  save(): Promise<unknown>
  /** In the order of creation. It changes nothing. */
  plan(site: Site): Promise<PlannedSetting[]>
}
