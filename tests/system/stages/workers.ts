import { expect, it } from 'vitest'
import type { HealthReport } from '../../../mgmt/src/host/health/health.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { ApiClient } from '../../lib/api.ts'
import { type StageContext, TASK_MS } from '../context.ts'

/** A worker that fails only logs a warning, so the check of the journal does not see it. */
export async function expectNoFailingWorker(api: ApiClient): Promise<void> {
  const { items: hosts } = await api.get<{ items: Host[] }>('/api/v1/hosts')
  for (const { id, name } of hosts) {
    const workers = async () => (await api.get<HealthReport>(`/api/v1/hosts/${id}/health`)).workers
    const failing = async () =>
      (await workers()).flatMap(each => (each.status === 'failing' ? `${each.name}: ${each.lastError?.message}` : []))
    await expect.poll(failing, { timeout: TASK_MS, interval: 1_000, message: name }).toEqual([])
    expect(await workers()).toContainEqual(expect.objectContaining({ name: 'start', status: 'done' }))
  }
}

export function workersStage(context: StageContext): void {
  it('reports its background work, none of which is failing', async () => await expectNoFailingWorker(context.api))
}
