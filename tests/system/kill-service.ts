import { expect } from 'vitest'
import { taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext, TASK_MS } from './context.ts'

/** The management service, killed with SIGKILL during its work. */

/** Prints the id of its process. */
export const SERVICE = 'systemctl show limiquantixd --property=MainPID --value'

/**
 * Kills the service at the moment when `condition` (shell) becomes true inside the appliance, without the delay of a
 * remote command. Resolves when it was killed; throws when the condition never became true.
 */
export async function killWhen(context: StageContext, condition: string): Promise<void> {
  const loop = `pid=$(${SERVICE}); for i in $(seq 6000); do if ${condition}; then kill -9 $pid; echo killed; break; fi; sleep 0.02; done`
  expect(await context.run(loop, 240_000)).toBe('killed')
}

/** Waits until the service responds again after it was killed and systemd restarted it. */
export async function waitForRestart(context: StageContext, oldPid: string): Promise<void> {
  await until(
    'the killed service is back',
    async () => (await context.run(SERVICE)) !== oldPid && (await context.api.call('GET', '/healthz')).status === 200,
    { deadlineMs: 400_000, everyMs: 1000 },
  )
  const session = await context.api.call('GET', '/api/v1/session')
  if (session.status !== 200) await context.api.login(PASSWORD)
}

/**
 * Sends a request, and kills the service at a random moment of the `usualMs` that its task takes. Resolves when the
 * service is back; the task may have ended before.
 */
export async function killAtRandom(context: StageContext, usualMs: number, request: () => Promise<{ taskId: string }>) {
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
