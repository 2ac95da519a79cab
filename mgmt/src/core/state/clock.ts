import { z } from 'zod'
import { readText, replaceFile } from '../../system/files/files.ts'
import type { RetentionClock } from '../api/ports.ts'
import type { SqlDatabase } from '../store/database.ts'
import { advance, firstState, recentJump } from './clock.rules.ts'

const Stored = z.object({ read: z.number(), trusted: z.number(), jump: z.number(), sinceJump: z.number() })

/** Opens the clock of this host. Without its file, it trusts the time of the last audit record. */
export async function openRetentionClock(
  path: string,
  hostDb: SqlDatabase,
): Promise<RetentionClock & { save(): Promise<void> }> {
  const stored = Stored.safeParse(JSON.parse((await readText(path)) ?? 'null')).data
  const lastRecord = hostDb.prepare<[], string>('SELECT at FROM audit ORDER BY id DESC LIMIT 1').pluck().get()
  let state = stored ? advance(stored, Date.now()) : firstState(Date.now(), Date.parse(lastRecord ?? '') || undefined)
  let readAt = performance.now()
  const current = () => {
    const ran = performance.now() - readAt
    readAt += ran
    state = advance(state, Date.now(), ran)
    return state
  }
  return {
    trusted: time => Math.min(time, current().trusted),
    recentJump: () => recentJump(current()),
    save: () => replaceFile(path, JSON.stringify(current()), 0o600),
  }
}
