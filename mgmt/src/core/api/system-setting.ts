import type { z } from 'zod'
import type { Requestor } from './ports.ts'

/** A page of settings that a backup saves, and that a restore sets where it still has its defaults. */
export interface SystemSetting<V = unknown> {
  /** Identifies it in reports, so it must not change. */
  readonly key: string
  readonly title: string
  /** `cluster` cannot be set on a standalone host. */
  readonly scope: 'host' | 'installation' | 'cluster'
  readonly schema: z.ZodType<V>
  /** What an administrator should know before restoring it. */
  readonly caution?: string
  /** Without secrets; undefined while it has its defaults. */
  read(): Promise<V | undefined>
  /** The label of the secret that has to be entered again, with the server that will receive it. */
  secretLabel?(value: V): string | false
  write(value: V, request: { secret: string; by: Requestor }): Promise<unknown>
}

export const systemSetting = <V>(setting: SystemSetting<V>): SystemSetting => setting

/** Stored settings have the revision 0 until a user saves them. */
export const NEVER_SAVED = 0
export const ifSaved = <V>({ settings, revision }: { settings: V; revision: number }): V | undefined =>
  revision === NEVER_SAVED ? undefined : settings
