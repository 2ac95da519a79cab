import { expect } from 'vitest'
import { taskDone, taskEnd } from '../lib/tasks.ts'
import { type StageContext, TASK_MS } from './context.ts'
import { SERVICE, waitForRestart } from './kill-service.ts'

export const ROUNDS = Number(process.env.KILLS ?? 1)
const LONG_MS = 900_000

export type TaskRequest = () => Promise<{ taskId: string }>

/** Sends a request, and resolves with the milliseconds until its task has succeeded. */
export async function timeTaken(context: StageContext, request: TaskRequest): Promise<number> {
  const since = performance.now()
  await taskDone(context.api, await request(), LONG_MS)
  return performance.now() - since
}

/**
 * Sends a request, and kills the service at a random moment of the `usualMs` that its task takes. Resolves when the
 * service is back; the task may have ended before.
 */
export async function killAtRandom(context: StageContext, usualMs: number, request: TaskRequest) {
  // Each restart takes longer than the one before, unless systemd forgets those.
  const pid = await context.run(`systemctl reset-failed limiquantixd; ${SERVICE}`)
  const { taskId } = await request()
  const seconds = ((Math.random() * usualMs) / 1000).toFixed(1)
  await context.run(`sleep ${seconds}; kill -9 ${pid}`, usualMs + TASK_MS)
  await waitForRestart(context, pid)
  const { title, status, error, log } = await taskEnd(context.api, taskId)
  console.log(`${title}: killed after ${seconds} of ${Math.round(usualMs / 1000)} s, ${status}; ${log.at(-1)?.message}`)
  if (status !== 'succeeded') expect(error?.code).toBe('interrupted')
}
