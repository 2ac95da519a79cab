import { readFile } from 'node:fs/promises'
import { expect } from 'vitest'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { hostPath } from './changes.ts'
import { PASSWORD, type StageContext } from './context.ts'
import { rebooted, requestReboot } from './host-reboot.ts'

const UPLOAD_MS = 600_000
const INSTALL_MS = 600_000
/** A kernel is copied, and everything written to the disk. */
const OTHER_MS = 180_000

/** Restarts the host, and waits until the version that it starts counts as healthy. */
export async function restartInto(context: StageContext, version: string): Promise<void> {
  await rebooted(context, await requestReboot(context))
  await context.api.login(PASSWORD)
  const isHealthy = async () => {
    const { running, last } = await context.api.get<HostUpdate>(`${await hostPath(context)}/update`)
    return running === version && last?.outcome === 'succeeded'
  }
  await until(`${version} runs and is healthy`, isHealthy, { deadlineMs: 300_000, everyMs: 2_000 })
}

/** Brings the host to the version of an update file. */
export async function updateTo(context: StageContext, version: string, file: string): Promise<void> {
  const path = `${await hostPath(context)}/update`
  const options = { body: await readFile(file), timeoutMs: UPLOAD_MS }
  const { status, bytes } = await context.api.call('POST', `${path}/bundle`, options)
  expect(status, bytes.toString()).toBe(200)
  await taskDone(context.api, await context.api.post<{ taskId: string }>(`${path}/actions/install`), INSTALL_MS)
  await restartInto(context, version)
}

/** Brings the host back to the version before. */
export async function goBack(context: StageContext, version: string): Promise<void> {
  const path = `${await hostPath(context)}/update/actions/start-other`
  const { status, bytes } = await context.api.call('POST', path, { timeoutMs: OTHER_MS })
  expect(status, bytes.toString()).toBe(200)
  await restartInto(context, version)
}
